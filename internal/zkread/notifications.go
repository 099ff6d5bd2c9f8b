package zkread

import "context"

// Notices counts the config change notifications without listing them, because the list can exceed
// the maximum response size.
func (r *Reader) Notices(ctx context.Context) (int, error) {
	n, err := r.fresh(ctx, "/config/changes")
	if err != nil || !n.present {
		return 0, err
	}
	return int(n.stat.NumChildren), nil
}
