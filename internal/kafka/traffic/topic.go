package traffic

import (
	"slices"

	"migrator/internal/kafka/facts"
)

// wholeTopic stands for all partitions.
const wholeTopic = -1

func (w *Watch) seeTopic(id Application, topic facts.TopicEnds, r reading) {
	f := w.application(id).feed(id.Name, topic.ID, 1)
	r.ofTopic, r.critical = true, w.isCritical(id)
	records, decreased := f.advance(topic.Ends)
	stalls := f.seePartitions(id.Name, topic, r)
	whole := &f.streams[0]
	var truncated []suspect
	for _, p := range decreased {
		truncated = append(truncated, suspect{whole, id.Name, p, topic.Leaders[p]})
	}
	if whole.steady {
		w.reportRewind(id, truncated, r)
	}
	r.offset = whole.offset + records
	conclusive := records > 0 || !slices.Contains(topic.Ends, facts.NoOffset)
	if conclusive && whole.see(r) == stalled {
		stalls = append(stalls, suspect{whole, id.Name, wholeTopic, -1})
	}
	w.reportStall(id, stalls, r, false)
}

// advance returns the number of new records, and the partitions whose end has decreased.
func (f *feed) advance(ends []int64) (records int64, decreased []int) {
	f.evenFor++
	for p, end := range ends {
		if p == len(f.ends) {
			f.ends = append(f.ends, end)
		}
		if end <= f.ends[p] {
			f.evenFor = 0
		}
		switch {
		case end == facts.NoOffset:
			continue
		case f.ends[p] == facts.NoOffset:
		case end >= f.ends[p]:
			records += end - f.ends[p]
		default:
			decreased = append(decreased, p)
		}
		f.ends[p] = end
	}
	return records, decreased
}

// seePartitions follows single partitions only if all of them have been busy, because a producer
// can stay with one partition for minutes and then move on.
func (f *feed) seePartitions(name string, topic facts.TopicEnds, r reading) (stalls []suspect) {
	even := f.streams[0].steady && len(topic.Ends) > 1 && f.evenFor >= minTopicEvents
	if even {
		f.grow(1 + len(topic.Ends))
	}
	for p, end := range topic.Ends[:min(len(topic.Ends), len(f.streams)-1)] {
		s := &f.streams[1+p]
		if even && !s.steady {
			*s = stream{steady: true, moves: minMoves, confirmed: r.previous}
		}
		if r.offset = end; s.steady && end != facts.NoOffset && s.see(r) == stalled {
			stalls = append(stalls, suspect{s, name, p, topic.Leaders[p]})
		}
	}
	return stalls
}
