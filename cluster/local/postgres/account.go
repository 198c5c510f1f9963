package postgres

import (
	"errors"
	"fmt"
	"os"
	osuser "os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// An account is the operating system user that runs the server when the caller is root, because
// PostgreSQL refuses to run as root. A nil account is the current user, and its methods do nothing.
type account struct {
	name     string
	uid, gid uint32
}

// unprivileged returns the account for the server, or nil if the current user is not root.
func unprivileged() (*account, error) {
	if os.Geteuid() != 0 {
		return nil, nil
	}
	for _, name := range []string{"postgres", "nobody"} {
		u, err := osuser.Lookup(name)
		if err != nil {
			continue
		}
		uid, uerr := strconv.ParseUint(u.Uid, 10, 32)
		gid, gerr := strconv.ParseUint(u.Gid, 10, 32)
		if errors.Join(uerr, gerr) == nil {
			return &account{name: name, uid: uint32(uid), gid: uint32(gid)}, nil
		}
	}
	return nil, errors.New("cannot run PostgreSQL as root: there is no user postgres or nobody")
}

func (a *account) credential() *syscall.Credential {
	if a == nil {
		return nil
	}
	return &syscall.Credential{Uid: a.uid, Gid: a.gid}
}

// chown makes the account the owner of a file.
func (a *account) chown(path string) error {
	if a == nil {
		return nil
	}
	return os.Chown(path, int(a.uid), int(a.gid))
}

// allowTraversal lets the account enter dir by adding execute permission. It changes only dir and
// its parents below the system's temporary folder.
func (a *account) allowTraversal(dir string) error {
	if a == nil {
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
		if d != dir && !strings.HasPrefix(d, tmp) {
			return fmt.Errorf("cannot run PostgreSQL in %q: its user %s cannot enter %q", dir, a.name, d)
		}
		if err := os.Chmod(d, fi.Mode().Perm()|0o011); err != nil {
			return fmt.Errorf("cannot change mode of folder %q: %w", d, err)
		}
	}
	return nil
}
