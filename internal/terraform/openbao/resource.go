package openbao

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

// An objectResource is the Terraform resource of a policy or role. The attributes id, backend and name
// identify the object. All others are its settings, under their names in OpenBao's API.
type objectResource struct {
	definition

	typeName string
	api      API
}

func (r *objectResource) Metadata(_ context.Context, _ resource.MetadataRequest, resp *resource.MetadataResponse) {
	resp.TypeName = r.typeName
}

func (r *objectResource) Schema(_ context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse) {
	resp.Schema = r.schema()
}

func (r *objectResource) Create(ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse) {
	r.write(ctx, req.Plan, &resp.State, &resp.Diagnostics)
}

func (r *objectResource) Update(ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse) {
	r.write(ctx, req.Plan, &resp.State, &resp.Diagnostics)
}

// write sends the plan to OpenBao, and copies it to the state.
func (r *objectResource) write(ctx context.Context, plan tfsdk.Plan, state *tfsdk.State, d *diag.Diagnostics) {
	var planned types.Object
	d.Append(plan.Get(ctx, &planned)...)
	if d.HasError() {
		return
	}
	attributes, settings := planned.Attributes(), settingsOf(planned)
	o := openbao.Object{Kind: r.kind, Mount: settings.Text("backend"), Name: settings.Text("name")}
	for _, name := range []string{"id", "backend", "name"} {
		delete(settings, name)
	}
	if err := r.api.WriteObject(ctx, o, settings); err != nil {
		d.AddError("Cannot write resource", err.Error())
		return
	}
	attributes["id"] = types.StringValue(o.ID())
	for name, value := range attributes {
		// The next read sets what the server has generated, such as a role ID.
		if !value.IsUnknown() {
			d.Append(state.SetAttribute(ctx, path.Root(name), value)...)
		}
	}
}

func (r *objectResource) Read(ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse) {
	var state types.Object
	resp.Diagnostics.Append(req.State.Get(ctx, &state)...)
	if resp.Diagnostics.HasError() {
		return
	}
	o := openbao.ObjectWithID(r.kind, settingsOf(state).Text("id"))
	settings, err := r.api.ReadObject(ctx, o)
	switch {
	case openbao.IsNotFound(err):
		resp.State.RemoveResource(ctx)
	case err != nil:
		resp.Diagnostics.AddError("Cannot read resource", err.Error())
	default:
		settings["id"], settings["backend"], settings["name"] = o.ID(), o.Mount, o.Name
		for name, previous := range state.Attributes() {
			resp.Diagnostics.Append(resp.State.SetAttribute(ctx, path.Root(name), attributeOf(settings, name, previous))...)
		}
	}
}

func (r *objectResource) Delete(ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse) {
	var id string
	resp.Diagnostics.Append(req.State.GetAttribute(ctx, path.Root("id"), &id)...)
	if resp.Diagnostics.HasError() {
		return
	}
	if err := r.api.DeleteObject(ctx, openbao.ObjectWithID(r.kind, id)); err != nil {
		resp.Diagnostics.AddError("Cannot delete resource", err.Error())
	}
}

// settingsOf converts attributes to settings. It leaves out strings without a value, which the server
// generates or keeps.
func settingsOf(o types.Object) openbao.Settings {
	s := openbao.Settings{}
	for name, value := range o.Attributes() {
		switch v := value.(type) {
		case types.Bool:
			s[name] = v.ValueBool()
		case types.Int64:
			s[name] = v.ValueInt64()
		case types.Set:
			s[name] = elements(v)
		case types.String:
			if !v.IsNull() && !v.IsUnknown() {
				s[name] = v.ValueString()
			}
		}
	}
	return s
}

// attributeOf converts a setting to the type of the attribute's previous value. It keeps that value
// if the server has only changed the notation.
func attributeOf(s openbao.Settings, name string, previous attr.Value) attr.Value {
	switch v := previous.(type) {
	case types.Bool:
		b, _ := s[name].(bool)
		return types.BoolValue(b)
	case types.Int64:
		n, _ := s[name].(float64)
		return types.Int64Value(int64(n))
	case types.Set:
		// The server changes 192.0.2.1/32 to 192.0.2.1, for example.
		if strings.HasSuffix(name, "_cidrs") && !v.IsNull() && slices.Equal(normalize(elements(v)), normalize(s.List(name))) {
			return v
		}
		return setOf(s.List(name))
	case types.String:
		// Some versions of the server remove white space around a policy.
		if name == "policy" && strings.TrimSpace(v.ValueString()) == strings.TrimSpace(s.Text(name)) {
			return v
		}
	}
	return types.StringValue(s.Text(name))
}

// elements returns the sorted elements of a set.
func elements(s types.Set) []string {
	l := []string{}
	for _, e := range s.Elements() {
		if v, ok := e.(types.String); ok {
			l = append(l, v.ValueString())
		}
	}
	slices.Sort(l)
	return l
}

func setOf(elements []string) types.Set {
	values := make([]attr.Value, 0, len(elements))
	for _, e := range elements {
		values = append(values, types.StringValue(e))
	}
	return types.SetValueMust(types.StringType, values)
}

// normalize returns the addresses in one notation, sorted and without duplicates.
func normalize(addresses []string) []string {
	l := make([]string, 0, len(addresses))
	for _, s := range addresses {
		if a, err := netip.ParseAddr(s); err == nil {
			s = netip.PrefixFrom(a, a.BitLen()).String()
		} else if p, err := netip.ParsePrefix(s); err == nil {
			s = p.String()
		}
		l = append(l, s)
	}
	slices.Sort(l)
	return slices.Compact(l)
}
