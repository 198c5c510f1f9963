package terdutserver

import (
	"math/rand/v2"
	"strconv"
	"strings"
)

// paginate returns the requested page of a list, according to Modes.Shuffle and Modes.PageSize. The
// link to the next page has the random seed, so that all pages use the same order.
func paginate[T any](c *call, list []T) response {
	list = append([]T{}, list...) // An empty list is [] and not null.
	q := c.request.URL.Query()
	if c.modes.Shuffle {
		seed, err := strconv.ParseUint(q.Get("seed"), 10, 64)
		if err != nil {
			seed = rand.Uint64()
			q.Set("seed", strconv.FormatUint(seed, 10))
		}
		shuffle(seed, list)
	}
	rsp := ok(list)
	size := c.modes.PageSize
	if size <= 0 {
		return rsp
	}
	page, _ := strconv.Atoi(q.Get("page"))
	page = max(page, 1)
	from := min((page-1)*size, len(list))
	to := min(from+size, len(list))
	rsp.body = list[from:to]
	if to < len(list) {
		q.Set("page", strconv.Itoa(page+1))
		rsp.next = c.request.URL.Path + "?" + q.Encode()
	}
	return rsp
}

func shuffle[T any](seed uint64, list []T) {
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
}

// search returns the items with the name in the query, or all items if it has none.
func search[T any](c *call, list []T, name func(T) string) response {
	want := c.request.URL.Query().Get("name")
	if want == "" {
		return paginate(c, list)
	}
	found := filter(list, func(v T) bool { return name(v) == want || c.modes.PrefixSearch && strings.HasPrefix(name(v), want) })
	switch {
	case c.variant.ObjectLookup && len(found) == 0:
		return notFound
	case c.variant.ObjectLookup && len(found) == 1:
		return ok(found[0])
	}
	return paginate(c, found)
}
