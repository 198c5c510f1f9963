package transfer

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/libpq"
)

const (
	// transactionTimeoutSince is the first version with the setting transaction_timeout. Its
	// pg_restore always sets it, which older servers refuse.
	transactionTimeoutSince = 17
	progressInterval        = 5 * time.Second
)

//go:embed compare.sql
var compareSQL string

// checkPrograms verifies that the programs in PATH can copy between servers of these major versions.
func checkPrograms(ctx context.Context, source, target int) error {
	if source >= transactionTimeoutSince && target < transactionTimeoutSince {
		return fmt.Errorf("PostgreSQL %d cannot restore a dump of PostgreSQL %d: use a Tenant on a newer server", target, source)
	}
	fix := fmt.Sprintf("install the client programs of PostgreSQL %d, and put them first in your PATH", max(source, target))
	for _, name := range []string{"pg_dump", "pg_restore", "psql"} {
		major := 0
		out, err := exec.CommandContext(ctx, name, "--version").Output()
		if err == nil {
			_, err = fmt.Sscanf(string(out), name+" (PostgreSQL) %d", &major)
		}
		switch {
		case err != nil:
			return fmt.Errorf("cannot run %s: %w: %s", name, err, fix)
		case major < source:
			return fmt.Errorf("%s %d is too old for the source, which runs PostgreSQL %d: %s", name, major, source, fix)
		case major >= transactionTimeoutSince && target < transactionTimeoutSince:
			return fmt.Errorf("%s %d is too new for the target, which runs PostgreSQL %d: %s", name, major, target, fix)
		}
	}
	// Without this feature, a source could make psql run commands on this machine (CVE-2025-8714).
	if help, _ := exec.CommandContext(ctx, "pg_restore", "--help").Output(); !bytes.Contains(help, []byte("--restrict-key")) {
		return errors.New("pg_restore is too old to copy safely: update the client programs of PostgreSQL to their latest minor version")
	}
	return nil
}

// A dump is a running pg_dump.
type dump struct {
	cmd             *exec.Cmd
	stderr          bytes.Buffer
	archive         io.Reader // The output of pg_dump.
	tableOfContents string
}

// startDump starts pg_dump and waits for the table of contents, with which an archive begins.
func startDump(ctx context.Context, source *libpq.Login, snapshotID string, withoutData []string) (*dump, error) {
	args := []string{
		"--dbname=" + source.ConnString(), "--no-password", "--snapshot=" + snapshotID, "--lock-wait-timeout=" + lockTimeout,
		"--format=custom", "--compress=0", "--no-acl", "--no-publications", "--no-subscriptions", "--no-security-labels",
	}
	for _, table := range withoutData {
		args = append(args, "--exclude-table-data="+table)
	}
	d := &dump{cmd: exec.CommandContext(ctx, "pg_dump", args...)}
	d.cmd.Env, d.cmd.Stderr = source.Environment(), &d.stderr
	stdout, err := start(d.cmd)
	if err != nil {
		return nil, fmt.Errorf("cannot start pg_dump: %w", err)
	}
	// pg_restore --list reads only the head of the archive. Keep these bytes for the restore.
	head := &bytes.Buffer{}
	list := exec.CommandContext(ctx, "pg_restore", "--list", "--verbose")
	list.Stdin = io.TeeReader(stdout, head)
	contents, err := list.Output()
	if err != nil {
		return nil, d.fail(ctx, err)
	}
	d.archive, d.tableOfContents = io.MultiReader(head, stdout), string(contents)
	return d, nil
}

// stop ends pg_dump. Its exit code does not matter, because pg_restore refuses an incomplete archive.
func (d *dump) stop() {
	_ = d.cmd.Process.Kill()
	_ = d.cmd.Wait()
}

// fail ends pg_dump after an error of another program, and returns the messages of both.
func (d *dump) fail(ctx context.Context, err error) error {
	d.stop()
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		d.stderr.Write(exit.Stderr)
	}
	return fmt.Errorf("%w\n%s", err, bytes.TrimSpace(d.stderr.Bytes()))
}

// restore runs the pipeline pg_dump | pg_restore | psql, without the objects that the target already
// has. psql first runs compare.sql, which begins the transaction and creates a deferred trigger. At
// COMMIT, the trigger fails unless each table has the number of rows in counts.
func (c *Copy) restore(ctx context.Context, d *dump, providedIDs []string, counts map[string]int64) error {
	dir, err := os.MkdirTemp("", "terdut-copy-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	list, compare := filepath.Join(dir, "list"), filepath.Join(dir, "compare.sql")
	// compare.sql reads two psql variables: tables is a query for the names of all tables, and counts
	// is JSON in hexadecimal, so that table names need no quoting.
	countsJSON, err := json.Marshal(counts)
	if err := errors.Join(err,
		os.WriteFile(list, []byte(selectEntries(d.tableOfContents, providedIDs)), 0o600),
		os.WriteFile(compare, fmt.Appendf(nil, "\\set counts %x\n%s", countsJSON, compareSQL), 0o600),
	); err != nil {
		return err
	}

	restore := exec.CommandContext(ctx, "pg_restore", "--file=-", "--use-list="+list, "--single-transaction", "--no-owner", "--no-acl", "--no-tablespaces")
	var stderr bytes.Buffer
	restore.Stdin, restore.Stderr = &meter{from: d.archive, report: c.Progress, reported: time.Now()}, &stderr
	script, err := start(restore)
	if err != nil {
		return err
	}
	psql := exec.CommandContext(ctx, "psql", "--dbname="+c.Target.ConnString(), "--no-password", "--no-psqlrc", "--quiet", "--output="+os.DevNull,
		"--set=ON_ERROR_STOP=1", "--set=tables="+tablesSQL, "--file="+compare, "--file=-")
	psql.Env, psql.Stdin = c.Target.Environment(), script
	// SIGINT makes psql cancel its statement. Windows has no SIGINT, so there WaitDelay kills psql.
	psql.Cancel, psql.WaitDelay = func() error { return psql.Process.Signal(os.Interrupt) }, 5*time.Second
	_, psqlErr := psql.Output() // Unlike Run, this keeps stderr in the error, where fail reads it.
	_ = script.Close()          // This ends pg_restore if psql has failed.
	restoreErr := restore.Wait()
	if err := cmp.Or(psqlErr, restoreErr); err != nil {
		return d.fail(ctx, fmt.Errorf("%w %s", err, bytes.TrimSpace(stderr.Bytes())))
	}
	return nil
}

// start starts a program and returns its output.
func start(cmd *exec.Cmd) (io.ReadCloser, error) {
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	return stdout, cmd.Start()
}

// entry matches an entry of a table of contents: its ID, its catalog ID, its description, and the ID
// of its first dependency.
//
//	3901; 0 0 COMMENT - EXTENSION pgcrypto
//	;	depends on: 2
var entry = regexp.MustCompile(`(?m)^(\d+); (\d+ \d+) (.*)(?:\n;\tdepends on: (\d+))?`)

// selectEntries returns the IDs of the entries to restore, one a line. It leaves out the objects that
// the target already has (providedIDs), and their comments, which only their owner can set.
func selectEntries(tableOfContents string, providedIDs []string) string {
	var selected strings.Builder
	skipped := map[string]bool{}
	for _, match := range entry.FindAllStringSubmatch(tableOfContents, -1) {
		id, catalogID, description, dependency := match[1], match[2], match[3], match[4]
		commentOnSkipped := strings.HasPrefix(description, "COMMENT ") && skipped[dependency]
		// The target already has the schema public, but the dump often has no entry for it to skip.
		commentOnPublic := strings.HasPrefix(description, "COMMENT - SCHEMA public ")
		if slices.Contains(providedIDs, catalogID) {
			skipped[id] = true
		} else if !commentOnSkipped && !commentOnPublic {
			selected.WriteString(id + "\n")
		}
	}
	return selected.String()
}

// A meter is a reader that regularly reports how many bytes it has read.
type meter struct {
	from     io.Reader
	report   func(int64)
	bytes    int64
	reported time.Time
}

func (m *meter) Read(p []byte) (int, error) {
	n, err := m.from.Read(p)
	m.bytes += int64(n)
	if time.Since(m.reported) >= progressInterval || errors.Is(err, io.EOF) {
		m.report(m.bytes)
		m.reported = time.Now()
	}
	return n, err
}
