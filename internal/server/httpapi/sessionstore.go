package httpapi

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"migrator/internal/base/atomicfile"
	"migrator/internal/config"
)

// maxSessionsPerUser bounds the store without letting one user evict another.
const maxSessionsPerUser = 20

// session is one login. Its exported fields are its file.
type session struct {
	Name    string      `json:"name"`
	Role    config.Role `json:"role"`
	Expires time.Time   `json:"expires"`
	Policy  string      `json:"policy"` // see policyOf

	active context.Context // canceled when the session is removed
	cancel context.CancelFunc
}

// sessionStore keeps sessions across restarts, one file each, so that a logout
// needs no free disk space. A file is named after the SHA-256 of the cookie, so the
// directory and its backups cannot be used to log in.
type sessionStore struct {
	dir    string // empty: memory only
	policy string
	now    func() time.Time
	log    *slog.Logger

	disk sync.Mutex // serializes changes; lookups do not wait for the disk
	open sync.Map   // hash of the cookie -> *session
}

// policyOf is a digest of the settings that decide who gets which role. A session
// that was granted under other settings ends at the reload or restart.
func policyOf(cfg *config.Login) string {
	if cfg == nil {
		return ""
	}
	return hashOf(fmt.Sprintf("%q %q %q %q %q", cfg.Issuer, cfg.ClientID, cfg.Name, cfg.Claim, cfg.Roles))
}

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// load reads the stored sessions and deletes the invalid ones. A failure only costs
// users a new login, so it does not stop the service.
func (s *sessionStore) load() {
	if s.dir == "" {
		return
	}
	files, err := os.ReadDir(s.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		s.log.Warn("cannot read the stored sessions; users must log in again", "error", err.Error())
	}
	for _, file := range files {
		var stored session
		data, err := os.ReadFile(filepath.Join(s.dir, file.Name()))
		// The role is checked because an empty one means all permissions.
		if err == nil && json.Unmarshal(data, &stored) == nil && stored.Policy == s.policy && s.now().Before(stored.Expires) &&
			config.ValidUser(stored.Name) && slices.Contains(config.Roles(), stored.Role) {
			s.activate(file.Name(), &stored)
		} else if err := s.remove(file.Name()); err != nil {
			s.log.Warn("cannot delete an invalid session", "error", err.Error())
		}
	}
}

func (s *sessionStore) activate(key string, one *session) {
	one.active, one.cancel = context.WithCancel(context.Background())
	s.open.Store(key, one)
}

// find returns the valid session with this cookie value, or nil.
func (s *sessionStore) find(cookie string) *session {
	if found, ok := s.open.Load(hashOf(cookie)); ok && s.now().Before(found.(*session).Expires) {
		return found.(*session)
	}
	return nil
}

// create starts a session and returns its cookie value. It succeeds on a full disk
// too: that is when an operator needs the dashboard.
func (s *sessionStore) create(user config.User) (cookie string) {
	s.disk.Lock()
	defer s.disk.Unlock()
	cookie = rand.Text()
	one := &session{Name: user.Name, Role: user.Role, Expires: s.now().Add(sessionTTL), Policy: s.policy}
	if err := s.prune(user.Name); err != nil {
		s.log.Warn("cannot delete an old session", "error", err.Error())
	}
	if err := s.write(hashOf(cookie), one); err != nil {
		s.log.Warn("cannot store a session; it will end at the next restart", "user", user.Name, "error", err.Error())
	}
	s.activate(hashOf(cookie), one)
	return cookie
}

// prune removes expired sessions, and the user's oldest one if there is no room.
func (s *sessionStore) prune(name string) (err error) {
	var oldestKey string
	var oldest time.Time
	count := 0
	for key, one := range s.all {
		switch {
		case !s.now().Before(one.Expires):
			err = errors.Join(err, s.remove(key))
		case one.Name == name:
			if count++; count == 1 || one.Expires.Before(oldest) {
				oldestKey, oldest = key, one.Expires
			}
		}
	}
	if count >= maxSessionsPerUser {
		err = errors.Join(err, s.remove(oldestKey))
	}
	return err
}

// logout ends every session of a user. Parallel logins give one browser several
// sessions, of which it keeps only the last cookie.
func (s *sessionStore) logout(name string) (err error) {
	s.disk.Lock()
	defer s.disk.Unlock()
	for key, one := range s.all {
		if one.Name == name {
			err = errors.Join(err, s.remove(key))
		}
	}
	return err
}

// setPolicy ends the sessions that were granted under another policy.
func (s *sessionStore) setPolicy(policy string) {
	s.disk.Lock()
	defer s.disk.Unlock()
	s.policy = policy
	for key, one := range s.all {
		if one.Policy == policy {
			continue
		}
		if err := s.remove(key); err != nil {
			s.log.Warn("cannot delete a revoked session", "error", err.Error())
		}
	}
}

func (s *sessionStore) all(yield func(string, *session) bool) {
	s.open.Range(func(key, one any) bool { return yield(key.(string), one.(*session)) })
}

// write needs no rename or fsync: load discards a partial file.
func (s *sessionStore) write(key string, one *session) error {
	if s.dir == "" {
		return nil
	}
	data, err := json.Marshal(one)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(s.dir, key), append(data, '\n'), 0o600)
}

// remove syncs the directory, so that a power loss does not undo a logout.
func (s *sessionStore) remove(key string) error {
	if one, ok := s.open.LoadAndDelete(key); ok {
		one.(*session).cancel()
	}
	if s.dir == "" {
		return nil
	}
	path := filepath.Join(s.dir, key)
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil // it could not be stored
	}
	if err := os.Remove(path); err != nil {
		return err
	}
	return atomicfile.SyncDir(s.dir)
}
