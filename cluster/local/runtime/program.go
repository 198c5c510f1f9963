package runtime

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/crane"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// A program is the command in a package's image.
type program struct {
	path string
	args []string
	env  []string
}

// fetch extracts the program of a package's image to a folder, which must be used only for this
// image. It extracts no other files, and the program will run as the user of this process.
func fetch(ctx context.Context, ref, dir string) (*program, error) {
	img, err := crane.Pull(ref, crane.WithContext(ctx))
	if err != nil {
		return nil, fmt.Errorf("cannot pull package: %w", err)
	}
	cfg, err := img.ConfigFile()
	if err != nil {
		return nil, fmt.Errorf("cannot read image config: %w", err)
	}
	command := slices.Concat(cfg.Config.Entrypoint, cfg.Config.Cmd)
	if len(command) == 0 {
		return nil, errors.New("cannot run package: its image has no entrypoint")
	}
	p := &program{path: filepath.Join(dir, filepath.Base(command[0])), args: command[1:], env: cfg.Config.Env}
	if _, err := os.Stat(p.path); err == nil {
		return p, nil // An earlier start has extracted it.
	}
	if err := extract(img, command[0], p.path); err != nil {
		return nil, fmt.Errorf("cannot extract %s from image: %w", command[0], err)
	}
	return p, nil
}

// extract writes a file of an image to an executable file. An interrupted call leaves no incomplete
// file.
func extract(img v1.Image, file, path string) error {
	rc := mutate.Extract(img)
	defer rc.Close() // It is only read.
	tr := tar.NewReader(rc)
	for {
		h, err := tr.Next()
		if errors.Is(err, io.EOF) {
			return os.ErrNotExist
		}
		if err != nil {
			return err
		}
		if h.Name != strings.TrimPrefix(file, "/") {
			continue
		}
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		f, err := os.OpenFile(path+".new", os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o755)
		if err != nil {
			return err
		}
		_, err = io.CopyN(f, tr, h.Size)
		if err := errors.Join(err, f.Close()); err != nil {
			return err
		}
		return os.Rename(path+".new", path)
	}
}
