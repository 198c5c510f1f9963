package postgres

import (
	"errors"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// PostgreSQL refuses to run as root. If the caller is root, the server runs as another user, who
// needs access to its files.

// serverUser returns the user that runs the server if the caller is root. Otherwise it returns nil,
// which means the current user.
func serverUser() (*syscall.Credential, error) {
	if os.Geteuid() != 0 {
		return nil, nil
	}
	for _, name := range []string{"postgres", "nobody"} {
		u, err := user.Lookup(name)
		if err != nil {
			continue
		}
		uid, uerr := strconv.ParseUint(u.Uid, 10, 32)
		gid, gerr := strconv.ParseUint(u.Gid, 10, 32)
		return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, errors.Join(uerr, gerr)
	}
	return nil, errors.New("cannot run PostgreSQL as root: there is no user postgres or nobody")
}

// chown makes the server's user the owner of a file.
func (s *Server) chown(path string) error {
	if s.user == nil {
		return nil
	}
	return os.Chown(path, int(s.user.Uid), int(s.user.Gid))
}

// allowTraversal lets the server's user reach dir by adding execute permission to dir and its parents.
// It changes a parent only inside the system's temporary folder, and fails if another parent blocks.
func allowTraversal(dir string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	tmp := filepath.Clean(os.TempDir()) + string(filepath.Separator)
	for d := dir; d != "/"; d = filepath.Dir(d) {
		fi, err := os.Stat(d)
		if err != nil {
			return fmt.Errorf("cannot read mode of folder %q: %w", d, err)
		}
		if othersCanEnter := fi.Mode()&0o001 != 0; othersCanEnter {
			continue
		}
		if mayChange := d == dir || strings.HasPrefix(d, tmp); !mayChange {
			return fmt.Errorf("cannot run PostgreSQL in %q: it does not run as root, and other users cannot enter %q", dir, d)
		}
		if err := os.Chmod(d, fi.Mode().Perm()|0o011); err != nil {
			return fmt.Errorf("cannot change mode of folder %q: %w", d, err)
		}
	}
	return nil
}
