package cli

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

const rotateHelp = `Give a Tenant its other user name and a new password, wait until its Secret has them,
and name who still uses the previous credential.
By default, that one works for at least 24 hours. Restart the applications in this time.

After a leak, use --leaked. The current and the previous credential stop working at once, and their sessions end.
Applications fail until you restart them. Each login has its own credential: repeat the command with --login if that has leaked too.

The command sets rotation.trigger or rotation.leakedAt of the Tenant, and Ctrl-C does not undo that. If your manifest in Git has a
trigger, change it there instead: when GitOps restores the old value, a second rotation follows. Restoring leakedAt has no effect.

Exit codes: 0 the Secret has the new credential, 2 it does not.`

const (
	// triggerPrefix distinguishes the triggers of this command from those in a manifest.
	triggerPrefix = "kubectl-"
	// rotateFieldManager does not begin with kubectl, because Flux removes the fields of such managers.
	rotateFieldManager = "terdut-rotate"
	// deliveryTime is how long a new password usually takes, at most, to reach the Secret.
	deliveryTime = time.Minute
)

// A rotation is one run of the command rotate. It only sets a field of the Tenant and then polls the
// status. The composition function and the provider replace the credential.
//
// Rotations alternate between two user names. The previous one keeps working for a grace period, the
// overlap, which begins when the Secret has the new credential. With an overlap of 0, the user name
// stays and only the password changes.
type rotation struct {
	*command

	ref            credentialRef
	leaked, follow bool
	timeout        time.Duration
	// request writes one of these two values to the Tenant's spec. The status repeats the value once
	// the new password is generated.
	trigger  string    // Without --leaked. Any new text starts a rotation.
	leakedAt time.Time // With --leaked.
}

func (c *command) rotate() *cobra.Command {
	r := &rotation{command: c}
	cmd := &cobra.Command{
		Use:               "rotate NAME",
		Short:             "Replace the password of a Tenant, routinely or after a leak",
		Long:              rotateHelp,
		Example:           "  kubectl terdut rotate -n shop orders\n  kubectl terdut rotate -n shop orders --login=reporting --leaked",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: c.completeTenants(1),
		RunE:              c.connected(r.run),
	}
	c.addLoginFlag(cmd, &r.ref.login, "Rotate this entry of the Tenant's spec.logins. Default: the owner.")
	cmd.Flags().BoolVar(&r.leaked, "leaked", false, "End the old credentials and their sessions at once.")
	cmd.Flags().BoolVar(&r.follow, "follow", false, "Also wait until the previous credential has ended, which can take days.")
	cmd.Flags().DurationVar(&r.timeout, "timeout", 5*time.Minute, "How long to wait for the new credential.")
	return c.withOutput(cmd)
}

func (r *rotation) run(ctx context.Context, args []string) error {
	r.ref = r.credentialRef(args[0], r.ref.login)
	if err := retry.RetryOnConflict(retry.DefaultBackoff, func() error { return r.request(ctx) }); err != nil {
		return err
	}
	r.notef("Waiting for the new credential.")
	limited, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	s, err := r.waitUntil(limited, r.delivered)
	if err != nil {
		return fmt.Errorf("the rotation is requested but not complete, so the old password may still work: %w\n"+
			"See %s, and check that GitOps has not removed the request", err, r.ref.explainCommand())
	}
	if r.follow {
		if s, err = r.waitUntil(ctx, previousEnded); err != nil {
			return fmt.Errorf("the Secret has the new credential, but the previous one has not ended: %w", err)
		}
	}
	return r.print(s, func() {
		r.printf("Secret %q has a new credential.\n", s.Secret)
		if s.Previous != nil {
			r.printf("%s\n", printable(s.Previous.Summary()))
		} else {
			r.printf("The old credentials no longer work.\n")
		}
		r.printf("Restart the applications that still have an old one.\n")
		if r.leaked {
			r.printf("If applications use a pooler, also disconnect its clients: %s\n", reasons.Page("platform/pooler.md#end-access"))
		}
	})
}

// request changes the field of the Tenant that starts the rotation.
func (r *rotation) request(ctx context.Context) error {
	o, err := r.ref.get(ctx, r.kube)
	if err != nil {
		return err
	}
	s := r.credentialStatus(o, r.ref.login)
	if s.Expired {
		return fmt.Errorf("login %q has expired: remove it from spec.logins, and add it again if you need it with a new password", s.Login)
	}
	if r.leaked {
		// A new leak must be later than the last one, even if this machine's clock is behind.
		r.leakedAt = r.Now().Truncate(time.Second)
		if last := s.LeakedAt; last != nil && !r.leakedAt.After(last.Time) {
			r.leakedAt = last.Add(time.Second)
		}
		return r.setField(ctx, o, "leakedAt", r.leakedAt.UTC().Format(time.RFC3339))
	}
	if r.blockedByOverlap(o, s) {
		return fmt.Errorf("cannot rotate before the previous credential has ended: wait, set a shorter rotation.overlap, or use --leaked\n%s",
			printable(s.Previous.Summary()))
	}
	specTrigger := s.rotationSpec.Trigger
	fromEarlierRun := strings.HasPrefix(specTrigger, triggerPrefix)
	if fromEarlierRun && rotationInProgress(o, s, r.Now()) {
		r.notef("Continuing the rotation of an earlier run.")
		r.trigger = specTrigger // A new trigger would queue a second rotation.
		return nil
	}
	if specTrigger != "" && !fromEarlierRun {
		r.notef("Warning: if a manifest has the trigger %q, remove it there. Applying it again would start a second rotation.", specTrigger)
	}
	r.trigger = triggerPrefix + rand.Text()[:8]
	return r.setField(ctx, o, "trigger", r.trigger)
}

// blockedByOverlap reports whether the command must refuse to rotate. The next rotation needs the user
// name of the previous credential, so it cannot start until the overlap ends.
func (r *rotation) blockedByOverlap(tenant *objects.Object, s credentialStatus) bool {
	switch {
	case s.Previous == nil:
		return false
	case !tenant.IsReady():
		return false // The last rotation may be stuck, and this run must be able to continue or repair it.
	case s.Previous.ValidUntil == nil:
		return true // The end of the overlap is not known yet.
	}
	// If the overlap ends within --timeout, the request can wait in the spec until then.
	deadline := r.Now().Add(r.timeout)
	return s.Previous.ValidUntil.After(deadline)
}

// rotationInProgress reports whether the rotation for the trigger in the spec is still running, so
// that the caller can wait for it instead of starting another. In doubt it reports false: a needless
// rotation is safer than reporting an old password as new.
func rotationInProgress(tenant *objects.Object, s credentialStatus, now time.Time) bool {
	if s.CreatedTime == nil {
		return false // There is no password yet, or it is lost.
	}
	if requested, handled := s.rotationSpec.Trigger, s.Trigger; requested != handled {
		return true // The new password is not generated yet.
	}
	if tenant.Condition(objects.Ready).Status != metav1.ConditionFalse {
		return false // The new password is generated, and the Tenant is Ready or its state is unknown.
	}
	return passwordOnItsWay(tenant, s, now)
}

// passwordOnItsWay estimates whether a generated password is still on its way to the Secret, while the
// Tenant is not Ready. Ready=False alone does not prove that, because another login can be the cause.
func passwordOnItsWay(tenant *objects.Object, s credentialStatus, now time.Time) bool {
	availableReason := tenant.Condition(v1alpha1.TypeAvailable).Reason
	if availableReason == string(openbaov1alpha1.ReasonDataLost) {
		return false // OpenBao has lost the password. Only a new rotation repairs that.
	}
	justGenerated := now.Sub(s.CreatedTime.Time).Abs() < deliveryTime
	overlap := s.rotationSpec.Overlap
	if hasOverlap := overlap == nil || overlap.Duration != 0; hasOverlap { // nil is the default overlap.
		// The status shows the delivery: the previous login gets its ValidUntil when the Secret has the new password.
		undelivered := s.Previous != nil && s.Previous.ValidUntil == nil
		return justGenerated || undelivered
	}
	// Without an overlap, no previous login shows the delivery, so rely on the password's age. After a
	// failure, report false: a new rotation can repair it, because it uses the user name that last worked.
	progressing := slices.Contains(reasons.Of(reasons.Progressing, reasons.Tenant), availableReason)
	return justGenerated && progressing
}

// setField sets one field of the credential's rotation, if the Tenant has not changed since it was read.
func (r *rotation) setField(ctx context.Context, o *objects.Object, field, value string) error {
	patch := client.MergeFromWithOptions(o.DeepCopy(), client.MergeFromWithOptimisticLock{})
	parent := o.Object["spec"].(map[string]any)
	if r.ref.login != "" {
		parent = parent["logins"].([]any)[slices.Index(loginNames(o), r.ref.login)].(map[string]any)
	}
	if err := unstructured.SetNestedField(parent, value, "rotation", field); err != nil {
		return err
	}
	return r.kube.Patch(ctx, o.Unstructured, patch, client.FieldOwner(rotateFieldManager))
}

// delivered reports whether the Secret has the new credential, or else what the rotation waits for.
func (r *rotation) delivered(o *objects.Object, s credentialStatus) (done bool, waitsFor string) {
	handled := s.Trigger == r.trigger
	if r.leaked {
		handled = s.LeakedAt != nil && !s.LeakedAt.Time.Before(r.leakedAt)
	}
	done = handled && o.IsReady()
	if message := o.Condition(v1alpha1.TypeAvailable).Message; message != "" {
		return done, message
	}
	// While a rotation is postponed, the Tenant stays Available, and these two conditions say why.
	return done, strings.TrimSpace(o.Condition(v1alpha1.TypeCredentialReady).Message + " " + o.Condition(v1alpha1.TypeLoginsReady).Message)
}

func previousEnded(o *objects.Object, s credentialStatus) (done bool, waitsFor string) {
	if s.Previous != nil {
		return false, s.Previous.Summary()
	}
	return o.IsReady(), ""
}

// waitUntil polls the Tenant until a step is done, and prints each change of what it waits for.
func (r *rotation) waitUntil(ctx context.Context, step func(*objects.Object, credentialStatus) (bool, string)) (s credentialStatus, err error) {
	printed := ""
	backoff := wait.Backoff{Duration: 200 * time.Millisecond, Factor: 1.1, Steps: 50} // Up to 23 seconds.
	const immediate, sliding = true, true
	err = backoff.DelayFunc().Until(ctx, immediate, sliding, func(ctx context.Context) (bool, error) {
		done, waitsFor := false, "The API server does not answer."
		if o, err := r.ref.get(ctx, r.kube); err == nil {
			s = r.credentialStatus(o, r.ref.login)
			done, waitsFor = step(o, s)
		} else if ctx.Err() != nil || !isTemporary(err) {
			return false, err
		}
		if !done && waitsFor != "" && waitsFor != printed {
			r.notef("  %s", printable(waitsFor))
			printed = waitsFor
		}
		return done, nil
	})
	return s, err
}

func isTemporary(err error) bool {
	return errors.As(err, new(net.Error)) || kerrors.IsInternalError(err) || kerrors.IsServiceUnavailable(err) || kerrors.IsTimeout(err) ||
		kerrors.IsTooManyRequests(err)
}
