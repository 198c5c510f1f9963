package contract

// This file limits the cost of one evaluation, because users write both the rules and the data.

// readableValues returns the values that the rules need, except those above MaxValueBytes. It
// reports whether their total size exceeds MaxTotalBytes. Each exceeded limit adds a violation.
func (res *Result) readableValues(rules []Rule, data map[string][]byte) (readable map[string][]byte, overBudget bool) {
	readable = map[string][]byte{}
	total := 0
	read := func(key string) {
		value, ok := data[key]
		if _, counted := readable[key]; !ok || counted {
			return
		}
		if len(value) > MaxValueBytes {
			res.violation(key, RuleSize, ReasonValueTooLarge)
			return
		}
		readable[key] = value
		total += len(value)
	}
	for _, r := range rules {
		read(r.Name)
		if key := privateKeyName(r); key != "" {
			read(key)
		}
	}
	if total > MaxTotalBytes {
		res.violation("", RuleSize, ReasonEvaluationBudgetExceeded)
		return readable, true
	}
	return readable, false
}

// patternsWithinBudget reports whether matching all patterns costs at most MaxPatternWork. If not,
// it adds a violation and no pattern runs, so that their order does not matter.
func (res *Result) patternsWithinBudget(rules []Rule, readable map[string][]byte) bool {
	work := int64(0)
	for _, r := range rules {
		if value, ok := readable[r.Name]; ok {
			size, _ := programSize(r.Pattern) // validateRules has parsed the pattern.
			work += size * int64(patternOverhead+len(value))
		}
	}
	if work > MaxPatternWork {
		res.violation("", RulePattern, ReasonEvaluationBudgetExceeded)
		return false
	}
	return true
}
