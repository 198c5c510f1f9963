package composite

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/crossplane/function-sdk-go/logging"
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/crossplane/function-sdk-go/response"
)

// An Input is a composite resource with its composed and required resources.
type Input struct {
	Composite *structpb.Struct
	// Observed composed resources by composition resource name.
	Observed map[string]*structpb.Struct
	// Required resources by requirement. An entry is missing before Crossplane has fetched it, and
	// empty if the resource does not exist.
	Required map[string][]*structpb.Struct
	// Now is the time of the call.
	Now time.Time
}

// A Function is a composition function.
type Function struct {
	fnv1.UnimplementedFunctionRunnerServiceServer

	// Compose returns the composed resources, the status and the conditions of a composite
	// resource.
	Compose func(Input) (*Composition, error)
	Log     logging.Logger
	Now     func() time.Time
}

// RunFunction composes a composite resource. After an error, the result is fatal and Crossplane
// changes nothing.
func (f *Function) RunFunction(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := response.To(req, MinTTL)
	if err := f.compose(req, rsp); err != nil {
		// Users of a claim do not see the events of the composite resource.
		if m, metadataErr := metadataOf(req.GetObserved().GetComposite().GetResource()); metadataErr == nil && m.Namespace == "" {
			response.Warning(rsp, err).TargetCompositeAndClaim()
		}
		response.Fatal(rsp, err)
	}
	return rsp, nil
}

func (f *Function) compose(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse) error {
	if req.GetInput() != nil {
		return errors.New("cannot use input: this function has no input")
	}
	claimFetched, err := RequireClaim(req, rsp)
	if err != nil {
		return fmt.Errorf("cannot compose resources: composite: %w", err)
	}
	if !claimFetched {
		return nil // Crossplane calls the function again with the claim.
	}

	in := Input{
		Now:       f.Now(),
		Composite: req.GetObserved().GetComposite().GetResource(),
		Observed:  make(map[string]*structpb.Struct, len(req.GetObserved().GetResources())),
		Required:  make(map[string][]*structpb.Struct, len(req.GetRequiredResources())),
	}
	for name, r := range req.GetObserved().GetResources() {
		in.Observed[name] = r.GetResource()
	}
	for name, r := range req.GetRequiredResources() {
		in.Required[name] = []*structpb.Struct{}
		for _, i := range r.GetItems() {
			in.Required[name] = append(in.Required[name], i.GetResource())
		}
	}
	c, err := f.Compose(in)
	if err != nil {
		return fmt.Errorf("cannot compose resources: %w", err)
	}
	if rsp.Desired, err = c.AddTo(req.GetDesired()); err != nil {
		return err
	}
	// Make the status write fail if the observed composite resource is stale, so that old conditions
	// do not revert Ready to False. Skip this during the creation: Ready is False anyway, and each
	// new composed resource changes the resource version, so the write would fail in every step.
	if !c.creating {
		requireResourceVersion(in.Composite, rsp.GetDesired().GetComposite().GetResource())
	}
	if len(c.Requirements) > 0 {
		maps.Copy(c.Requirements, rsp.GetRequirements().GetResources()) // Keep the requirement for the claim.
		rsp.Requirements = &fnv1.Requirements{Resources: c.Requirements}
	}
	c.SetConditions(rsp)
	for _, w := range c.Warnings {
		response.Warning(rsp, errors.New(w.Message)).WithReason(w.Reason).TargetCompositeAndClaim()
	}
	rsp.Meta.Ttl = durationpb.New(c.ttl(in, f.Now()))
	text := func(path ...string) string { return field(in.Composite, path...).GetStringValue() }
	f.Log.Debug("Composed resources", "kind", text("kind"), "namespace", text("metadata", "namespace"), "name", text("metadata", "name"),
		"resources", len(c.Resources), "ready", c.Ready)
	return nil
}
