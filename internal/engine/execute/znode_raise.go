package execute

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
)

const (
	raisesAtOnce = 32  // znodes
	mostWrites   = 500 // in one multi
	mostLooks    = 10  // attempts at one znode that has another writer, or whose responses get lost
)

// RaiseVersions rewrites each znode unchanged until it has the wanted version.
func (z *ZNodes) RaiseVersions(ctx context.Context, to map[string]int32) error {
	return z.raiseEach(ctx, "the version of", to, z.raiseVersion)
}

// RaiseLeaderEpochs sets leader_epoch in each partition state that has a lower one.
func (z *ZNodes) RaiseLeaderEpochs(ctx context.Context, to map[string]int32) error {
	return z.raiseEach(ctx, "the leader epoch in", to, z.raiseLeaderEpoch)
}

// raiseEach runs a conditional read-modify-write on each znode. It is repeated after a conflict
// or a lost response, so a concurrent write is never overwritten.
func (z *ZNodes) raiseEach(ctx context.Context, what string, to map[string]int32, raise func(ctx context.Context, path string, to int32) error) error {
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(raisesAtOnce)
	for path, value := range to {
		all.Go(func() (err error) {
			defer panics.Contain(ctx)
			for range mostLooks {
				if err = raise(ctx, z.full(path), value); err == nil {
					return nil
				}
				if !again(err) && !errors.Is(err, zk.ErrBadVersion) {
					break
				}
			}
			return z.failed(fmt.Sprintf("raise %s %s to %d", what, path, value), err)
		})
	}
	return all.Wait()
}

func (z *ZNodes) raiseVersion(ctx context.Context, path string, to int32) error {
	var stat *zk.Stat
	data, err := call(ctx, func() (data []byte, err error) {
		data, stat, err = z.conn.Get(path)
		return data, err
	})
	for err == nil && stat.Version < to {
		var ops []any
		for ; stat.Version < to && len(ops) < mostWrites; stat.Version++ {
			ops = append(ops, &zk.SetDataRequest{Path: path, Data: data, Version: stat.Version})
		}
		_, err = call(ctx, func() ([]zk.MultiResponse, error) { return z.conn.Multi(ops...) })
	}
	return err
}

func (z *ZNodes) raiseLeaderEpoch(ctx context.Context, path string, epoch int32) error {
	_, err := call(ctx, func() (*zk.Stat, error) {
		data, stat, err := z.conn.Get(path)
		if err != nil {
			return nil, err
		}
		var fields map[string]json.RawMessage
		if err := json.Unmarshal(data, &fields); err != nil {
			return nil, err
		}
		current, err := strconv.Atoi(string(fields["leader_epoch"]))
		if err != nil || current >= int(epoch) {
			return nil, err
		}
		fields["leader_epoch"] = strconv.AppendInt(nil, int64(epoch), 10)
		if data, err = json.Marshal(fields); err != nil {
			return nil, err
		}
		return z.conn.Set(path, data, stat.Version)
	})
	return err
}
