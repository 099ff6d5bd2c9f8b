package double

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/zkread/znodebackup"
)

// brokers gives every broker id that the tree names a local broker, in order.
func (f *folder) brokers(saved []znodebackup.Znode) {
	ids := map[int32]bool{} // true: it was alive
	for _, z := range saved {
		if rest, ok := strings.CutPrefix(z.Path, "/brokers/ids/"); ok {
			if id, err := strconv.ParseInt(rest, 10, 32); err == nil {
				ids[int32(id)] = true
			}
		}
		if topic, ok := topicOf(z.Path); ok && topic == strings.TrimPrefix(z.Path, "/brokers/topics/") {
			for _, replicas := range assignment(z.Data) {
				for _, id := range replicas {
					if id >= 0 {
						ids[id] = ids[id]
					}
				}
			}
		}
	}
	for i, id := range slices.Sorted(maps.Keys(ids)) {
		f.to[id] = f.local[i%len(f.local)]
		if !ids[id] {
			f.note("dead brokers in replica assignments replaced with live ones; on the source cluster, preflight reports them as blocking (MIG221)")
		}
	}
}

// topicOf names the topic that a znode belongs to.
func topicOf(path string) (string, bool) {
	rest, ok := strings.CutPrefix(path, "/brokers/topics/")
	topic, _, _ := strings.Cut(rest, "/")
	return topic, ok
}

func assignment(data []byte) map[string][]int32 {
	var v struct {
		Partitions map[string][]int32 `json:"partitions"`
	}
	if json.Unmarshal(data, &v) != nil {
		return nil
	}
	return v.Partitions
}

func (f *folder) topics(z znodebackup.Znode) {
	topic, ok := topicOf(z.Path)
	if !ok { // the folder itself
		f.keep(z.Path, z.Data)
		return
	}
	parts := strings.Split(strings.TrimPrefix(z.Path, "/brokers/topics/"), "/")
	switch {
	case len(parts) == 1:
		f.topic(topic, z)
	case len(parts) == 4 && parts[1] == "partitions" && parts[3] == "state":
		f.keep(z.Path, f.state(z.Data, f.replicas[topic][parts[2]]))
	default:
		f.keep(z.Path, z.Data)
	}
}

// topic folds the assignment. One that cannot be understood stays as it is:
// preflight must see it as it would in production.
func (f *folder) topic(name string, z znodebackup.Znode) {
	f.out.Topics++
	var doc map[string]json.RawMessage
	partitions := assignment(z.Data)
	if partitions == nil || json.Unmarshal(z.Data, &doc) != nil {
		f.note("topics copied unchanged, because they cannot be parsed")
		f.keep(z.Path, z.Data)
		return
	}
	f.out.Partitions += len(partitions)
	for n, replicas := range partitions {
		partitions[n] = f.fold(replicas)
		if len(partitions[n]) < len(replicas) {
			f.note("partitions with fewer replicas than in the source, because the clone has fewer brokers")
		}
	}
	f.replicas[name] = partitions
	for _, field := range []string{"adding_replicas", "removing_replicas"} {
		if raw, ok := doc[field]; ok {
			if string(raw) != "{}" {
				f.note("topics copied without the target of their running reassignment")
			}
			doc[field] = json.RawMessage("{}")
		}
	}
	doc["partitions"], _ = json.Marshal(partitions) // a map of numbers always has a JSON text
	data, err := json.Marshal(doc)
	if err != nil {
		data = z.Data
	}
	f.keep(z.Path, data)
}

// fold gives each replica a local broker; where that has one of the partition
// already, the next one that has none. What is doubled or no broker's there is so
// here: preflight must find it.
func (f *folder) fold(replicas []int32) []int32 {
	out := []int32{}
	places := make([]int32, len(replicas))
	for i, id := range replicas {
		first := slices.Index(replicas, id)
		switch {
		case id < 0:
			out = append(out, id)
		case first < i:
			out = append(out, places[first])
		default:
			free := false
			if places[i], free = f.place(id, out); free {
				out = append(out, places[i])
			}
		}
	}
	return out
}

func (f *folder) place(id int32, taken []int32) (to int32, free bool) {
	at := max(slices.Index(f.local, f.to[id]), 0)
	for i := range f.local {
		if to := f.local[(at+i)%len(f.local)]; !slices.Contains(taken, to) {
			return to, true
		}
	}
	return f.local[at], false
}

// state says that every replica is in sync, since none has any record, that the
// preferred one leads, and that no controller has acted yet: a state of a higher
// controller epoch would refuse the double's own first controller (KAFKA-20488).
func (f *folder) state(data []byte, replicas []int32) []byte {
	insync := make([]int32, 0, len(replicas))
	for _, id := range replicas {
		if id >= 0 && !slices.Contains(insync, id) {
			insync = append(insync, id)
		}
	}
	var doc map[string]json.RawMessage
	var v struct {
		Leader *int32  `json:"leader"`
		ISR    []int32 `json:"isr"`
	}
	if len(insync) == 0 || json.Unmarshal(data, &doc) != nil || json.Unmarshal(data, &v) != nil {
		return data
	}
	if v.Leader == nil || *v.Leader < 0 {
		f.note("offline partitions given a leader")
	} else if len(v.ISR) < len(insync) {
		f.note("under-replicated partitions given a complete ISR")
	}
	isr, err := json.Marshal(insync)
	if err != nil {
		return data
	}
	doc["isr"], doc["leader"], doc["controller_epoch"] = isr, json.RawMessage(strconv.Itoa(int(insync[0]))), json.RawMessage("0")
	out, err := json.Marshal(doc)
	if err != nil {
		return data
	}
	return out
}
