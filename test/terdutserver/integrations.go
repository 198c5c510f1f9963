package terdutserver

import (
	"net/http"
	"strings"
)

// These are the handlers of a team's integrations and of their webhooks. A call has the server's
// state, and c.team is the team in the path.

func (c *call) teamOwnsIntegration(v Integration) bool { return v.TeamID == c.team.ID }

func (c *call) isIntegrationInPath(v Integration) bool {
	return c.teamOwnsIntegration(v) && v.ID == c.id("id")
}

func listIntegrations(c *call) response {
	return paginate(c, filter(c.Integrations, c.teamOwnsIntegration))
}

func createIntegration(c *call) response {
	var in Integration
	if !c.decode(&in) || in.Kind != "alertmanager" || in.Name == "" {
		return invalid("kind must be alertmanager, and name is required")
	}
	secret := newKey()
	v := Integration{ID: c.nextID("integration"), TeamID: c.team.ID, Kind: in.Kind, Name: c.normalizeName(in.Name), Hash: hash(secret)}
	c.Integrations = append(c.Integrations, v)
	return created(object{"id": v.ID, "kind": v.Kind, "name": v.Name, "key": secret, "url": c.baseURL + "/api/webhooks/alertmanager/" + secret})
}

func renameIntegration(c *call) response {
	v := firstMatch(c.Integrations, c.isIntegrationInPath)
	if v == nil {
		return notFound
	}
	var in Integration
	if !c.decode(&in) || in.Name == "" {
		return invalid("name is required")
	}
	v.Name = c.normalizeName(in.Name)
	return ok(v)
}

func deleteIntegration(c *call) response { return serveDelete(&c.Integrations, c.isIntegrationInPath) }

// receiveAlert counts a notification of Alertmanager, and its heartbeats for the team's switches.
// The key in the path is the only credential.
func receiveAlert(c *call) response {
	h := hash(c.request.PathValue("key"))
	v := firstMatch(c.Integrations, func(v Integration) bool { return v.Hash == h })
	if v == nil {
		return notFound
	}
	var in struct{ Alerts []alert }
	if !c.decode(&in) {
		return invalid("the body must be a notification of Alertmanager")
	}
	v.Alerts++
	for i, s := range c.Switches {
		if s.TeamID == v.TeamID {
			c.Switches[i].Heartbeats += len(filter(in.Alerts, s.isHeartbeat))
		}
	}
	return response{status: http.StatusAccepted}
}

type alert struct {
	Status string
	Labels map[string]string
}

// isHeartbeat reports whether an alert is firing and has all labels of the matcher.
func (s Switch) isHeartbeat(a alert) bool {
	for pair := range strings.SplitSeq(s.Matcher, ",") {
		if label, value, _ := strings.Cut(pair, "="); a.Labels[strings.TrimSpace(label)] != strings.TrimSpace(value) {
			return false
		}
	}
	return a.Status == "firing"
}
