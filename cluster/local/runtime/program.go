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

// fetch extracts the program of a package's image to a folder, and returns the command that runs it.
// It extracts no other files.
func fetch(ctx context.Context, ref, dir string) ([]string, error) {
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
	program := filepath.Join(dir, filepath.Base(command[0]))
	if err := extract(img, command[0], program); err != nil {
		return nil, fmt.Errorf("cannot extract %s from image: %w", command[0], err)
	}
	return append([]string{program}, command[1:]...), nil
}

// extract copies a file of an image to the destination, and makes it executable.
func extract(img v1.Image, file, destination string) error {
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
		content, err := io.ReadAll(tr)
		if err != nil {
			return err
		}
		return errors.Join(os.MkdirAll(filepath.Dir(destination), 0o755), os.WriteFile(destination, content, 0o755))
	}
}
