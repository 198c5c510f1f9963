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

// protectOldPassword removes a credential from f that would replace the old password. It returns the next
// status.atProvider.import, which tells the composite which first credential to issue:
//   - none (nil), if the owner role already has a safe credential;
//   - a new password for the second login, if there is no import.passwordFrom;
//   - the password in import.passwordFrom for the owner role, if it works. If not, f.Blocked is set.
func (e *external) protectOldPassword(ctx context.Context, mg *v1alpha1.PGDatabase, f *facts) (*v1alpha1.ImportObservation, error) {
	options, owner := ptr.Deref(mg.Spec.ForProvider.Import, v1alpha1.Import{}), e.Names.Role
	logIn := func(password string) error {
		return e.instance.LogIn(ctx, postgresql.Credential{Username: owner, Password: password}, e.Names.Database)
	}
	if f.Credential.Login == owner { // It must have the old password, unless the spec revokes that.
		password, err := f.Credential.Read(ctx)
		if err == nil && !options.RevokeOldPassword {
			err = logIn(password)
		}
		if err == nil {
			return nil, nil // The credential is safe.
		}
		if wouldReplace := errors.Is(err, postgresql.ErrPasswordRejected); !wouldReplace {
			return nil, err
		}
		f.Credential = &role.Credential{Missing: role.Errorf(v1alpha1.ReasonCredentialNotReady,
			"imported role %q keeps its old password: provide that password, or one for a second login, or set import.revokeOldPassword", owner)}
	}
	ref := options.PasswordFrom
	if ref == nil {
		return &v1alpha1.ImportObservation{Username: cmp.Or(e.Names.Second, owner)}, nil
	}
	values, _, err := e.Secrets.Read(ctx, types.NamespacedName{Namespace: mg.GetNamespace(), Name: ref.Name}, ref.Key)
	if err == nil {
		err = logIn(values[0])
	}
	if _, missing := errors.AsType[*connect.MissingSecretError](err); missing || errors.Is(err, postgresql.ErrLoginRejected) {
		f.Blocked = role.Errorf(v1alpha1.ReasonImportRefused, "import.passwordFrom must have the current password of role %q: %s", owner, err.Error())
		return mg.Status.AtProvider.Import, nil
	}
	if err != nil {
		return mg.Status.AtProvider.Import, err
	}
	return &v1alpha1.ImportObservation{Username: owner, PasswordFrom: ref}, nil
}
