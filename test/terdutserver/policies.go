package terdutserver

import (
	"math/rand/v2"
	"time"
)

func getPolicy(c *call) response {
	p := c.Policies[c.team.ID]
	empty := len(p.Levels) == 0
	if empty && c.variant.NoEmptyPolicy {
		return notFound
	}
	if empty && c.variant.NoEmptyLevels {
		return ok(object{"repeat_count": p.RepeatCount, "fallback_topic": p.FallbackTopic})
	}
	if empty {
		p.Levels = []Level{} // An empty list is [] and not null.
	} else if c.modes.Shuffle {
		shuffle(rand.Uint64(), p.Levels)
		for _, l := range p.Levels {
			shuffle(rand.Uint64(), l.Targets)
		}
	}
	return ok(p)
}

func setPolicy(c *call) response {
	var p Policy
	if !c.decode(&p) || p.RepeatCount < 0 {
		return invalid("repeat_count must not be negative")
	}
	for i := range p.Levels {
		l := &p.Levels[i]
		l.Position = i + 1
		if !normalizeTimeout(&l.Timeout) {
			return invalid("timeout must be a positive number of whole seconds")
		}
		for _, t := range l.Targets {
			if t != (Target{Kind: "oncall"}) && (t.Kind != "user" || c.userByID(t.UserID) == nil) {
				return invalid("a target must be oncall or an existing user")
			}
		}
	}
	c.Policies[c.team.ID] = p
	return ok(p)
}

// normalizeTimeout converts a timeout to the notation of the server, and reports whether it is
// valid.
func normalizeTimeout(timeout *string) bool {
	d, err := time.ParseDuration(*timeout)
	*timeout = d.String()
	return err == nil && d > 0 && d%time.Second == 0
}
