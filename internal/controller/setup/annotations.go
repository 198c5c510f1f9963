package setup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// criticalPrefix is the common prefix of the annotations that record the external name and the
// result of a create.
const criticalPrefix = "crossplane.io/external-"

// annotationPatcher patches the annotations of the runtime and no other field, so it never
// conflicts with another writer. Of the caller's object it changes the resource version only:
// conditions that are set later still refer to the generation that the caller has read.
type annotationPatcher struct{ client client.Client }

// UpdateCriticalAnnotations implements managed.CriticalAnnotationUpdater. It retries all errors
// except the end of the context.
func (u *annotationPatcher) UpdateCriticalAnnotations(ctx context.Context, o client.Object) error {
	critical := map[string]string{}
	for k, v := range o.GetAnnotations() {
		if strings.HasPrefix(k, criticalPrefix) {
			critical[k] = v
		}
	}
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"annotations": critical}})
	if err != nil {
		return fmt.Errorf("cannot encode annotations: %w", err)
	}
	patched := o.DeepCopyObject().(client.Object)
	var last error
	// The result of OnError is ignored because it is nil when the context has ended.
	_ = retry.OnError(retry.DefaultRetry,
		func(err error) bool {
			return !errors.Is(err, context.Canceled) && !errors.Is(err, context.DeadlineExceeded)
		},
		func() error {
			last = u.client.Patch(ctx, patched, client.RawPatch(types.MergePatchType, patch))
			return last
		})
	if last != nil {
		return fmt.Errorf("cannot update annotations: %w", last)
	}
	o.SetResourceVersion(patched.GetResourceVersion())
	return nil
}
