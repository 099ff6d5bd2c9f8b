package simcluster

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"sync"
	"time"

	"migrator/internal/datadir/journal"
)

// Store is a journal and its file contents in memory. It outlives the runs of
// the service.
type Store struct {
	id, instance string // a copy has the same ID, but is another instance

	mu      sync.Mutex
	entries []journal.Entry
	blobs   map[string][]byte
	full    bool
	refused bool   // an append has failed, so the journal may lag behind the service
	kept    []byte // the state that the entries up to keptSeq fold into
	keptSeq uint64
}

// NewStore is an empty store.
func NewStore() *Store {
	return &Store{id: newStoreID(), instance: newStoreID(), blobs: map[string][]byte{}}
}

// Fill makes every later append fail, as a full disk would, until it is false.
func (s *Store) Fill(full bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.full = full
}

// HasRefused reports that an append has failed because the store was full.
func (s *Store) HasRefused() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.refused
}

// Append writes one entry if accept allows it.
func (s *Store) Append(kind, actor string, attempt int, body any, accept func(journal.Entry) error) (journal.Entry, error) {
	raw, err := json.Marshal(body)
	if err != nil {
		return journal.Entry{}, fmt.Errorf("encode the body: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.full {
		s.refused = true
		return journal.Entry{}, errors.New("no space left on device")
	}
	e := journal.Entry{V: 1, Format: journal.Format, Seq: uint64(len(s.entries) + 1), Time: time.Now(),
		Attempt: attempt, Kind: kind, Actor: actor, Body: raw}
	if err := accept(e); err != nil {
		return journal.Entry{}, fmt.Errorf("%w: %w", journal.ErrRejected, err)
	}
	s.entries = append(s.entries, e)
	return e, nil
}

// Read answers all entries.
func (s *Store) Read() ([]journal.Entry, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clip(s.entries), nil // an entry never changes
}

// Each gives the entries after one.
func (s *Store) Each(after uint64, take func(journal.Entry) error) error {
	entries, _ := s.Read() // memory is always readable
	for _, e := range entries[min(after, uint64(len(entries))):] {
		if err := take(e); err != nil {
			return err
		}
	}
	return nil
}

// SaveCheckpoint stores a state beside the entries.
func (s *Store) SaveCheckpoint(seq uint64, state []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.kept, s.keptSeq = slices.Clone(state), seq
	return nil
}

// Checkpoint answers the state stored last.
func (s *Store) Checkpoint() (seq uint64, state []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.keptSeq, slices.Clone(s.kept)
}

// Len is the number of entries.
func (s *Store) Len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.entries)
}

// Put keeps a content under its SHA-256.
func (s *Store) Put(data []byte) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, exists := s.blobs[sum(data)]; s.full && !exists {
		return "", errors.New("no space left on device")
	}
	s.blobs[sum(data)] = slices.Clone(data)
	return sum(data), nil
}

// Get answers a content by its SHA-256.
func (s *Store) Get(sha string) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	data, ok := s.blobs[sha]
	if !ok {
		return nil, fmt.Errorf("no blob %s", sha)
	}
	return slices.Clone(data), nil
}

func sum(data []byte) string {
	h := sha256.Sum256(data)
	return hex.EncodeToString(h[:])
}

func newStoreID() string { return rand.Text() }

// ID identifies the journal.
func (s *Store) ID() string { return s.id }

// Instance identifies the data directory.
func (s *Store) Instance() string { return s.instance }

// PositionAt returns the position of an entry, or the zero Position.
func (s *Store) PositionAt(_ string, seq uint64) (journal.Position, error) {
	entries, err := s.Read()
	if seq > uint64(len(entries)) {
		return journal.Position{}, err
	}
	e := entries[seq-1]
	return journal.Position{Seq: seq, Time: e.Time, Digest: fmt.Sprint(e.Time.UnixNano(), e.Kind, crc32.ChecksumIEEE(e.Body))}, err
}

// LastPosition returns the position of the newest matching entry after a sequence number.
func (s *Store) LastPosition(migration string, after uint64, match func(kind string) bool) (journal.Position, error) {
	entries, err := s.Read()
	for _, e := range slices.Backward(entries[after:]) {
		if match(e.Kind) {
			return s.PositionAt(migration, e.Seq)
		}
	}
	return journal.Position{}, err
}
