// Package composite contains the code that all composition functions share.
//
// Functions have no state: each call computes the desired resources from the observed ones. If a
// function cannot parse an object, it returns an error and Crossplane changes nothing.
package composite

import (
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/crossplane/function-sdk-go/response"
)

// A Resource is a composed resource.
type Resource struct {
	// Manifest has only the fields that the function owns.
	Manifest *structpb.Struct
	Ready    bool
}

// A Composition is the result of a function for a composite resource.
type Composition struct {
	// Resources by composition resource name.
	Resources map[string]Resource
	// Status of the composite resource. Crossplane removes fields that are missing here.
	Status     map[string]any
	Conditions []Condition
	// Ready is true when the external resources match the spec.
	Ready bool
	// Warnings become events of the composite resource.
	Warnings []Warning
	// InProgress is true if nothing has failed, and the composite resource only waits for changes of
	// its composed resources. See IsCreating and ProgressTTL.
	InProgress bool
	// Requirements are resources that Crossplane must fetch for the function.
	Requirements map[string]*fnv1.ResourceSelector
	// MaxTTL replaces WaitingTTL if it is set.
	MaxTTL time.Duration

	// creating is true after ReportCreation.
	creating bool
	// statusPostponed is true after UsePreviousStatus.
	statusPostponed bool
}

// A Warning is about a problem that does not affect Ready.
type Warning struct{ Reason, Message string }

// AddTo adds the composition to the desired state of previous functions in the pipeline.
func (c *Composition) AddTo(desired *fnv1.State) (*fnv1.State, error) {
	out := &fnv1.State{}
	if desired != nil {
		out = proto.CloneOf(desired)
	}
	if out.GetResources() == nil {
		out.Resources = map[string]*fnv1.Resource{}
	}
	if out.GetComposite() == nil {
		out.Composite = &fnv1.Resource{}
	}

	for name, r := range c.Resources {
		ready := fnv1.Ready_READY_FALSE
		if r.Ready {
			ready = fnv1.Ready_READY_TRUE
		}
		out.Resources[name] = &fnv1.Resource{Resource: r.Manifest, Ready: ready}
	}

	status, err := structpb.NewStruct(c.Status)
	if err != nil {
		return nil, fmt.Errorf("cannot render status: %w", err)
	}
	xr := out.GetComposite()
	if xr.GetResource().GetFields() == nil {
		xr.Resource = &structpb.Struct{Fields: map[string]*structpb.Value{}}
	}
	if previous := xr.GetResource().GetFields()["status"].GetStructValue(); previous.GetFields() != nil {
		proto.Merge(previous, status)
	} else {
		xr.Resource.Fields["status"] = structpb.NewStructValue(status)
	}

	// True would override what earlier functions have reported, so set it only if they have no composed
	// resources and have not set False. If Ready stays unset, Crossplane checks all composed resources.
	onlyOwnResources := len(out.GetResources()) == len(c.Resources)
	switch {
	case !c.Ready:
		xr.Ready = fnv1.Ready_READY_FALSE
	case onlyOwnResources && xr.GetReady() != fnv1.Ready_READY_FALSE:
		xr.Ready = fnv1.Ready_READY_TRUE
	}
	return out, nil
}

// SetConditions sets the conditions of the composite resource and its claim.
func (c *Composition) SetConditions(rsp *fnv1.RunFunctionResponse) {
	for _, cond := range c.Conditions {
		set := response.ConditionUnknown
		switch cond.Status {
		case corev1.ConditionTrue:
			set = response.ConditionTrue
		case corev1.ConditionFalse:
			set = response.ConditionFalse
		}
		o := set(rsp, cond.Type, cond.Reason).TargetCompositeAndClaim()
		if cond.Message != "" {
			o.WithMessage(cond.Message)
		}
	}
}
