package credential

import (
	"context"
	"fmt"
	"slices"
)

// The credential of a deleted Bootstrap may have the only API key for its server. So the provider
// can retain it: it stores it without an owner UID. For a recreated Bootstrap, this credential is
// the predecessor, whose content it inherits.

// retained returns a copy of a credential in the form in which it is retained.
func (c *Credential) retained() *Credential {
	r := *c
	r.Owner.UID, r.FormerUID, r.version = "", c.Owner.UID, ""
	return &r
}

// Retain moves a credential to a Secret where the next object with the same kind, namespace, name
// and endpoint can find it. It can be repeated after an interruption.
func (s *Store) Retain(ctx context.Context, c *Credential) error {
	r := c.retained()
	old, err := s.read(ctx, r.SecretName())
	if err != nil {
		return err
	}
	if old != nil {
		r.version = old.version // Overwrite it.
	}
	if err := s.SaveWithRetry(ctx, r); err != nil {
		return fmt.Errorf("cannot retain credential: %w", err)
	}
	return s.Delete(ctx, c)
}

// Predecessor returns the credential of a deleted object with the same kind, name, namespace UID
// and endpoint, or nil.
func (s *Store) Predecessor(ctx context.Context, c *Credential) (*Credential, error) {
	name := c.retained().SecretName()
	retained, err := s.read(ctx, name)
	if err != nil {
		return nil, err
	}
	if retained != nil {
		return retained, nil
	}
	// It may not be retained yet. Search for a credential that would be retained under the same name.
	return s.first(ctx, func(other *Credential) bool {
		return other.Owner != c.Owner && other.AnyToken() != "" && other.retained().SecretName() == name
	})
}

// RetainedFrom returns the credential that was retained when this owner was deleted, or nil.
func (s *Store) RetainedFrom(ctx context.Context, o Owner, endpoint string) (*Credential, error) {
	return s.first(ctx, func(c *Credential) bool { return c.Owner.UID == "" && c.FormerUID == o.UID && c.Endpoint == endpoint })
}

func (s *Store) first(ctx context.Context, match func(*Credential) bool) (*Credential, error) {
	all, err := s.All(ctx)
	if i := slices.IndexFunc(all, match); i >= 0 {
		return all[i], nil
	}
	return nil, err
}

// Inherit replaces everything except the owner with the values of a predecessor. Delete the
// predecessor after the credential is stored.
func (c *Credential) Inherit(predecessor *Credential) {
	owner, version := c.Owner, c.version
	*c = *predecessor
	c.Owner, c.version, c.FormerUID, c.DeletingAccount = owner, version, "", false
}
