package journal

import (
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"migrator/internal/base/atomicfile"

	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
)

const (
	fileName   = "journal.db"
	lockWait   = time.Second
	dirMode    = fs.FileMode(0o700)
	secretMode = fs.FileMode(0o600)
)

var (
	bucketMeta       = []byte("meta")
	bucketMigrations = []byte("migrations")
	keyStoreID       = []byte("store_id")
)

// Store is an open journal. Its methods may be called from any goroutine.
type Store struct {
	db      *bbolt.DB
	file    fs.FileInfo // of the open journal.db; nil if unknown
	known   func(kind string) bool
	program func() ([]byte, error) // see program; read when first needed
	id      string
	stamp   Stamp // of this program
	blobs   Blobs
	dir     string // the data folder
	// unreadable is why a migration's entries cannot be trusted. Only load writes it.
	unreadable  map[string]error
	afterAppend func() // may be nil
	unwritable  atomic.Pointer[error]
}

// Open opens or creates the journal in a data folder, compares every entry with
// its checksum, and reads those that no state kept by this program covers.
// known tells the kinds of entries this program understands; one that it does
// not understand, or a newer one, refuses to open, because going on without
// knowing what was done could repeat it. Errors: ErrLocked, ErrDamaged,
// ErrNewer, ErrUnknownKind.
func Open(dir string, known func(kind string) bool) (*Store, error) {
	s, err := OpenShared(dir, known)
	if err != nil || len(s.unreadable) == 0 {
		return s, err
	}
	first := s.unreadable[slices.Min(slices.Collect(maps.Keys(s.unreadable)))]
	return nil, errors.Join(fmt.Errorf("open journal in %s: %w", dir, first), s.Close())
}

// OpenShared is Open for a service with several migrations: one whose entries cannot be
// read does not keep the others from running. Reading and appending fail for that one.
func OpenShared(dir string, known func(kind string) bool) (*Store, error) {
	s, err := open(dir, known)
	if errors.Is(err, fs.ErrPermission) {
		err = fmt.Errorf("%w: %s", err, permissionRemedy(dir, os.Geteuid()))
	}
	if err != nil {
		return nil, fmt.Errorf("open journal in %s: %w", dir, err)
	}
	return s, nil
}

func open(dir string, known func(kind string) bool) (*Store, error) {
	if err := ownDir(dir); err != nil {
		return nil, err
	}
	blobs, err := openBlobs(dir)
	if err != nil {
		return nil, err
	}
	path := File(dir)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		if err := create(path); err != nil {
			return nil, err
		}
	}
	if err := checkWhole(path); err != nil {
		return nil, err
	}
	s := &Store{known: known, program: sync.OnceValues(program), stamp: OwnStamp(), blobs: blobs, dir: dir, unreadable: map[string]error{}}
	if err := guarded(func() error { return s.load(path) }); err != nil {
		if s.db != nil {
			err = errors.Join(err, s.db.Close())
		}
		return nil, err
	}
	return s, nil
}

// Close ends all use of the store.
func (s *Store) Close() error {
	if err := s.db.Close(); err != nil {
		return fmt.Errorf("close journal: %w", err)
	}
	return nil
}

// ID is a random name made once with the store. Two services with different
// stores tell each other apart by it.
func (s *Store) ID() string { return s.id }

// Blobs keeps file and znode contents beside the journal.
func (s *Store) Blobs() Blobs { return s.blobs }

// create makes the file aside, so that an empty or half-made one at the path
// is always damage and never mistaken for a new store.
func create(path string) error {
	aside := path + "." + rand.Text() + ".new"
	err := initialise(aside)
	if err == nil {
		err = os.Link(aside, path) // unlike a rename it never replaces what another service just made
	}
	if errors.Is(err, fs.ErrExist) {
		err = nil
	}
	return errors.Join(err, os.Remove(aside), atomicfile.SyncDir(filepath.Dir(path)))
}

func initialise(path string) error {
	db, err := openDB(path, false)
	if err != nil {
		return err
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		if _, err := tx.CreateBucket(bucketMigrations); err != nil {
			return err
		}
		meta, err := tx.CreateBucket(bucketMeta)
		if err != nil {
			return err
		}
		return errors.Join(meta.Put(keyStoreID, []byte(rand.Text())), OwnStamp().write(meta))
	})
	return errors.Join(err, db.Close())
}

// checkWhole compares the file's size with what its own first pages say. bbolt
// maps the file into memory, and a missing page would end the process.
func checkWhole(path string) error {
	return guarded(func() error {
		db, err := openDB(path, true)
		if err != nil {
			return err
		}
		err = db.View(func(tx *bbolt.Tx) error {
			info, err := os.Stat(path)
			if err == nil && info.Size() < tx.Size() {
				err = fmt.Errorf("%w: only %d of %d bytes remain", ErrDamaged, info.Size(), tx.Size())
			}
			return err
		})
		return errors.Join(err, db.Close())
	})
}

func openDB(path string, readOnly bool) (*bbolt.DB, error) {
	if info, err := os.Stat(path); err == nil && info.Size() == 0 {
		return nil, fmt.Errorf("%w: %s is empty", ErrDamaged, path)
	}
	db, err := bbolt.Open(path, secretMode, &bbolt.Options{Timeout: lockWait, FreelistType: bbolt.FreelistMapType, ReadOnly: readOnly})
	if err != nil {
		return nil, classifyOpenError(path, err)
	}
	return db, nil
}

// classifyOpenError never calls the journal corrupt because a system call has failed.
func classifyOpenError(path string, err error) error {
	var pathErr *fs.PathError
	var errno syscall.Errno
	switch {
	case errors.Is(err, berrors.ErrTimeout):
		return ErrLocked
	case errors.As(err, &pathErr):
		return err
	case errors.As(err, &errno):
		return fmt.Errorf("%s cannot be locked or mapped into memory: %w. Keep the file, and put the data directory on a local file system that supports flock and mmap", path, err)
	default:
		return errors.Join(ErrDamaged, err)
	}
}

// load opens for writing and checks everything once.
func (s *Store) load(path string) error {
	var err error
	if s.db, err = openDB(path, false); err != nil {
		return err
	}
	s.file, _ = os.Stat(path) // only Instance needs it
	return s.db.View(func(tx *bbolt.Tx) error {
		meta, migrations := tx.Bucket(bucketMeta), tx.Bucket(bucketMigrations)
		if meta == nil || migrations == nil {
			return fmt.Errorf("%w: the file is not a journal", ErrDamaged)
		}
		if len(meta.Get(keyFormat)) != 4 || len(meta.Get(keyStoreID)) == 0 {
			return fmt.Errorf("%w: the file is not a journal", ErrDamaged)
		}
		if err := readStamp(meta).Check(); err != nil {
			return err
		}
		s.id = string(meta.Get(keyStoreID))
		return migrations.ForEachBucket(func(name []byte) error {
			if err := s.loadMigration(tx, migrations, name); err != nil {
				s.unreadable[string(name)] = err
			}
			return nil
		})
	})
}

func (s *Store) loadMigration(tx *bbolt.Tx, migrations *bbolt.Bucket, name []byte) error {
	bucket := migrations.Bucket(name)
	understood, _ := s.kept(tx, name) // by this very program
	next := uint64(1)
	err := bucket.ForEach(func(k, v []byte) error {
		if next > understood || !intact(k, v) {
			if _, err := s.decode(k, v); err != nil {
				return err
			}
		}
		if binary.BigEndian.Uint64(k) != next {
			return fmt.Errorf("%w: entry %d is missing", ErrDamaged, next)
		}
		next++
		return nil
	})
	if err == nil && bucket.Sequence() != next-1 {
		err = fmt.Errorf("%w: its last entries are missing", ErrDamaged)
	}
	if err != nil {
		return fmt.Errorf("migration %s: %w", name, err)
	}
	return nil
}

// guarded turns what bbolt does on garbage, a panic or a memory fault, into
// ErrDamaged.
func guarded(work func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("%w: %v", ErrDamaged, cause)
		}
	}()
	return work()
}

// ownDir makes the data folder. One that exists is closed to others only when
// it is ours alone: empty, or already holding a journal.
func ownDir(dir string) error {
	if err := os.MkdirAll(dir, dirMode); err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	_, err = os.Stat(File(dir))
	if len(entries) > 0 && err != nil {
		return nil
	}
	return os.Chmod(dir, dirMode)
}
