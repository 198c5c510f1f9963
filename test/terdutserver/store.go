package terdutserver

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
)

// databaseTimeout limits the time of a transaction.
const databaseTimeout = 20 * time.Second

// migration creates the table and its only row. The advisory lock, whose key is arbitrary, makes
// replicas that start together run it one after the other.
const migration = `
	SELECT pg_advisory_xact_lock(74832);
	CREATE TABLE IF NOT EXISTS terdut_state (singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton), state jsonb NOT NULL);
	INSERT INTO terdut_state (state) VALUES ('{}') ON CONFLICT DO NOTHING`

// A store keeps the state as one JSON document: in PostgreSQL if it has a DSN, or else in memory.
type store struct {
	dsn string

	mu     sync.Mutex
	memory []byte
	conn   *pgx.Conn
}

// Values for the argument write of transact.
const readOnly, readWrite = false, true

// transact calls f with a copy of the state. It stores the copy only if write is true and f returns
// true. Otherwise it discards the changes of f, which is not an error.
func (s *store) transact(ctx context.Context, write bool, f func(*State) (commit bool)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dsn == "" {
		return s.transactInMemory(write, f)
	}
	return s.transactInDatabase(ctx, write, f)
}

func (s *store) transactInMemory(write bool, f func(*State) (commit bool)) error {
	state := newState()
	if err := json.Unmarshal(s.memory, state); err != nil {
		return err
	}
	commit := f(state)
	if !write || !commit {
		return nil
	}
	var err error
	s.memory, err = json.Marshal(state)
	return err
}

func (s *store) transactInDatabase(ctx context.Context, write bool, f func(*State) (commit bool)) error {
	ctx, cancel := context.WithTimeout(ctx, databaseTimeout)
	defer cancel()
	if err := s.connect(ctx); err != nil {
		return err
	}
	query := `SELECT state FROM terdut_state`
	if write {
		query += ` FOR UPDATE`
	}
	return pgx.BeginFunc(ctx, s.conn, func(tx pgx.Tx) error {
		var document []byte
		if err := tx.QueryRow(ctx, query).Scan(&document); err != nil {
			return err
		}
		state := newState()
		if err := json.Unmarshal(document, state); err != nil {
			return err
		}
		commit := f(state)
		if !write || !commit {
			return nil
		}
		_, err := tx.Exec(ctx, `UPDATE terdut_state SET state = $1`, state)
		return err
	})
}

// connect opens a connection and migrates the database, unless the current connection works.
func (s *store) connect(ctx context.Context) error {
	if s.conn != nil && s.conn.Ping(ctx) == nil {
		return nil
	}
	cfg, err := pgx.ParseConfig(s.dsn)
	if err != nil {
		return errors.New("the DSN is invalid") // The error of the parser can quote the password.
	}
	if s.conn, err = pgx.ConnectConfig(ctx, cfg); err != nil {
		return err
	}
	if _, err = s.conn.Exec(ctx, migration); err != nil {
		_ = s.conn.Close(ctx) // Ping then fails, so the next transaction connects and migrates again.
		return err
	}
	return nil
}

func (s *store) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conn != nil {
		_ = s.conn.Close(context.Background())
	}
}
