// Package transfer copies a database into an empty one, with pg_dump and pg_restore.
//
// pg_dump reads the same snapshot in which this package counts the rows of the source. pg_restore
// converts the dump to SQL. psql runs that and compare.sql in one transaction, so the target gets a
// verified copy or nothing.
package transfer

import (
	"context"
	"fmt"

	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/libpq"
)

// A Copy copies one database.
type Copy struct {
	Source, Target *libpq.Login
	// AllowProxy allows connections through a pooler or another proxy.
	AllowProxy bool
	// Report gets a sentence for each step and each warning.
	Report func(string)
	// Progress regularly gets the number of bytes that are transferred.
	Progress func(bytes int64)
}

// A Result describes a copy that was committed.
type Result struct {
	// Tables and Rows of the source.
	Tables int   `json:"tables"`
	Rows   int64 `json:"rows"`
}

// Run copies the database and compares the result with the source.
func (c *Copy) Run(ctx context.Context) (*Result, error) {
	target, err := c.inspectTarget(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot use the target: %w", err)
	}
	source, err := c.openSnapshot(ctx, target)
	if err != nil {
		return nil, fmt.Errorf("cannot read the source: %w", err)
	}
	defer source.Close(ctx)
	if err := checkPrograms(ctx, source.major, target.major); err != nil {
		return nil, err
	}
	for _, name := range target.readOnly {
		c.Report(fmt.Sprintf("Warning: %q keeps its content, because it belongs to an extension of the target.", name))
	}
	for _, name := range source.restricted {
		c.Report(fmt.Sprintf("Warning: all logins of the target can call the SECURITY DEFINER function %q, until you revoke EXECUTE from PUBLIC.", name))
	}

	dump, err := startDump(ctx, c.Source, source.id, target.readOnly)
	if err != nil {
		return nil, err
	}
	defer dump.stop()
	c.Report("Counting the rows of the source.")
	counts, err := source.countRows(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot read the source: %w", err)
	}
	_ = source.Close(ctx) // pg_dump has the snapshot and its own locks.

	c.Report("Copying.")
	if err := c.restore(ctx, dump, source.providedIDs, counts); err != nil {
		// The connection may have failed just after the commit, so check that the target is still empty.
		if _, targetErr := c.inspectTarget(context.WithoutCancel(ctx)); targetErr != nil {
			return nil, fmt.Errorf("%w\nCheck the target: %w", err, targetErr)
		}
		return nil, fmt.Errorf("nothing was copied, and the target is still empty: %w", err)
	}

	result := &Result{Tables: len(counts)}
	for _, rows := range counts {
		result.Rows += rows
	}
	return result, nil
}
