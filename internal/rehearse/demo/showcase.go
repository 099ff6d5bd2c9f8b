package demo

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"encoding/json"
	"errors"
	"regexp"
	"strconv"
	"time"

	"migrator/internal/datadir/journal"
	"migrator/internal/history/evidence"
)

// showcase is the finished cluster. Its migration takes a day, so the demo starts from a recording
// that the real service wrote in simulated time.
var showcase = script{name: finished, brokers: 12, soak: 24 * time.Hour, restart: time.Minute, poll: 3 * time.Second}

//go:generate go test -run TestShowcase_Record -record
//go:embed showcase.json.gz
var showcaseRecording []byte

// recording is a migration's part of a data directory.
type recording struct {
	Entries []journal.Entry
	Blobs   []string
	Series  json.RawMessage
}

// Simulated time begins on 1 January 2000. These match the days around it, as dates and Unix times.
var (
	recordedDate = regexp.MustCompile(`1999-12-31|2000-01-0\d`)
	recordedUnix = regexp.MustCompile(`\b946\d{6}\b`)
)

// restoreShowcase writes the recording into an empty data directory, so that it ended yesterday.
func (c *cluster) restoreShowcase(dataDir string) (err error) {
	var r recording
	unzipped, err := gzip.NewReader(bytes.NewReader(showcaseRecording))
	if err != nil {
		return err
	}
	if err := json.NewDecoder(unzipped).Decode(&r); err != nil {
		return err
	}
	store, err := journal.Open(dataDir, func(string) bool { return true })
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	const day = 24 * time.Hour
	shift := time.Now().Truncate(day).Sub(r.Entries[len(r.Entries)-1].Time.Truncate(day)) - day
	for _, blob := range r.Blobs {
		if _, err := store.Blobs().Put([]byte(blob)); err != nil {
			return err
		}
	}
	for _, e := range r.Entries {
		if _, err := store.Append(finished, e.Kind, e.Actor, e.Attempt, shiftDates(e.Body, shift), e.Time.Add(shift)); err != nil {
			return err
		}
	}
	if err := c.restoreNodes(r.Entries, store.Blobs()); err != nil {
		return err
	}
	return store.SaveSeries(finished, shiftUnixTimes(shiftDates(r.Series, shift), shift))
}

// restoreNodes brings the simulated nodes into the state at the end of the journal.
func (c *cluster) restoreNodes(entries []journal.Entry, blobs journal.Blobs) error {
	pack, err := evidence.Build(entries, c.sim.Migration())
	if err != nil {
		return err
	}
	files := map[int32][]byte{}
	for _, f := range pack.Files {
		if files[f.Node], err = blobs.Get(f.After); err != nil {
			return err
		}
	}
	c.sim.Finalize(files)
	return nil
}

func shiftDates(data []byte, days time.Duration) json.RawMessage {
	return recordedDate.ReplaceAllFunc(data, func(match []byte) []byte {
		date, _ := time.Parse(time.DateOnly, string(match))
		return date.Add(days).AppendFormat(nil, time.DateOnly)
	})
}

func shiftUnixTimes(data []byte, by time.Duration) []byte {
	return recordedUnix.ReplaceAllFunc(data, func(match []byte) []byte {
		seconds, _ := strconv.ParseInt(string(match), 10, 64)
		return strconv.AppendInt(nil, seconds+int64(by.Seconds()), 10)
	})
}
