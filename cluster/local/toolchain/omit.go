package toolchain

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
)

// An omission lists source files of a dependency that are emptied before a build, so that their
// imports need not be compiled.
type omission struct {
	module string
	files  []string
}

// prepare copies the tool module in dir to a new folder, and makes it use a copy of the module without
// the files. The flag -overlay of the go command does not work for files in the module cache.
func (o *omission) prepare(ctx context.Context, dir, to string) error {
	original, err := downloadModule(ctx, dir, o.module)
	if err != nil {
		return err
	}
	reduced := filepath.Join(to, "reduced")
	if err := errors.Join(os.CopyFS(to, os.DirFS(dir)), os.CopyFS(reduced, os.DirFS(original))); err != nil {
		return fmt.Errorf("cannot copy module %q: %w", o.module, err)
	}
	for _, f := range o.files {
		if err := os.WriteFile(filepath.Join(reduced, f), []byte("package "+path.Base(path.Dir(f))+"\n"), 0o600); err != nil {
			return err
		}
	}
	_, err = goCommand(ctx, to, "mod", "edit", "-replace="+o.module+"=./reduced")
	return err
}
