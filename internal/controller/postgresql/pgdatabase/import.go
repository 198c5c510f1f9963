package pgdatabase

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
)

// This file only runs during the import of a database that the provider did not create. Applications
// use the old password of its owner role, so the provider must not replace it. Either import.passwordFrom
// provides it, or the first credential is for the second login, the role that alternates with the owner role.

// checkImport blocks an import that is unsafe. It inspects only a database that spec.adoptions allows.
func (e *external) checkImport(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) error {
	if allowed := f.Server.Check(postgresql.KindDatabase, f.Reservation) == nil; !allowed {
		return nil // The preflight check reports the conflict.
	}
	check, err := e.instance.CheckImport(ctx, e.Names.Database, "")
	if err != nil {
		return err
	}
	problems := check.Problems
	if check.Owner != e.Names.Role {
		problems = append(problems, fmt.Sprintf("it does not belong to role %q: change its owner, or create this object again with the owner %q",
			e.Names.Role, check.Owner))
	}
	if len(problems) == 0 {
		content, err := e.instance.Inspect(ctx, postgresql.Credential{}, e.Names, contentSpec(mg))
		if err != nil {
			return err
		}
		for _, s := range extensionSpecs(mg) {
			if x, installed := content.Extensions[s.Name]; installed && !x.Satisfies(s) {
				problems = append(problems, fmt.Sprintf("extension %q has version %q in schema %q: use these values in its entry", x.Name, x.Version, x.Schema))
			}
		}
	}
	if len(problems) > 0 {
		f.Blocked = role.Errorf(v1alpha1.ReasonImportRefused, "cannot import database %q: %s", e.Names.Database, strings.Join(problems, "; "))
	}
	return nil
}

// protectOldPassword removes a credential from f that would replace the old password. It also updates
// status.atProvider.import, in which the PGDatabase requests a first credential from its composite.
func (e *external) protectOldPassword(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) error {
	if ownerHasCredential := f.Credential.Login == e.Names.Role; !ownerHasCredential {
		return e.requestFirstCredential(ctx, mg, f)
	}
	wouldReplace, err := e.wouldReplaceOldPassword(ctx, mg, f.Credential)
	if wouldReplace {
		f.Credential = &role.Credential{Missing: role.Errorf(v1alpha1.ReasonCredentialNotReady,
			"imported role %q keeps its old password: provide that password, or one for a second login, or set import.revokeOldPassword", e.Names.Role)}
		return e.requestFirstCredential(ctx, mg, f)
	}
	mg.Status.AtProvider.Import = nil // The owner role has a credential, so the request ends, also if its check has failed.
	return err
}

// wouldReplaceOldPassword reports whether the server rejects a credential of the owner role, which
// then does not have the old password. With import.revokeOldPassword, any password is allowed.
func (e *external) wouldReplaceOldPassword(ctx context.Context, mg *v1alpha1.PGDatabase, cred *role.Credential) (bool, error) {
	password, err := cred.Read(ctx)
	if err != nil {
		return false, err
	}
	if importOptions(mg).RevokeOldPassword {
		return false, nil
	}
	err = e.logInAsOwner(ctx, password)
	if errors.Is(err, postgresql.ErrPasswordRejected) {
		return true, nil
	}
	return false, err
}

// requestFirstCredential sets status.atProvider.import. If import.passwordFrom does not work or cannot
// be checked, the status stays as it is.
func (e *external) requestFirstCredential(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) error {
	ref, owner := importOptions(mg).PasswordFrom, e.Names.Role
	if ref == nil { // Request a new password, for the second login if there is one.
		mg.Status.AtProvider.Import = &v1alpha1.ImportObservation{Username: cmp.Or(e.Names.Second, owner)}
		return nil
	}
	values, _, err := e.Secrets.Read(ctx, types.NamespacedName{Namespace: mg.GetNamespace(), Name: ref.Name}, ref.Key)
	if err == nil {
		err = e.logInAsOwner(ctx, values[0])
	}
	if _, missing := errors.AsType[*connect.MissingSecretError](err); missing || errors.Is(err, postgresql.ErrLoginRejected) {
		f.Blocked = role.Errorf(v1alpha1.ReasonImportRefused, "import.passwordFrom must have the current password of role %q: %s", owner, err.Error())
		return nil
	}
	if err != nil {
		return err
	}
	mg.Status.AtProvider.Import = &v1alpha1.ImportObservation{Username: owner, PasswordFrom: ref} // Request the old password.
	return nil
}

func (e *external) logInAsOwner(ctx context.Context, password string) error {
	return e.instance.LogIn(ctx, postgresql.Credential{Username: e.Names.Role, Password: password}, e.Names.Database)
}

func importOptions(mg *v1alpha1.PGDatabase) v1alpha1.Import {
	return ptr.Deref(mg.Spec.ForProvider.Import, v1alpha1.Import{})
}
