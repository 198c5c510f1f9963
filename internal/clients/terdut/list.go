package terdut

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

const (
	// maxPages and maxItems limit a list. A longer list is an error, because a truncated list would
	// hide existing items.
	maxPages = 1000
	maxItems = 100_000
)

type item interface{ id() int64 }

// list reads all pages of a list. Each page is a JSON array, and the Link header with rel="next"
// (RFC 8288) refers to the next page (assumed). Only the query of that link is used, so that a
// server cannot redirect the key to another address.
//
// The timeout and the maximum size apply to all pages together. Otherwise, a server could send
// maxPages times the maximum size.
func list[T item](ctx context.Context, c *Client, r request) ([]T, error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	var all []T
	seen, size := map[int64]bool{}, 0
	for range maxPages {
		resp, err := c.send(ctx, r)
		if err != nil {
			return nil, err
		}
		size += len(resp.body)
		if size > maxResponse {
			return nil, r.unreachable(errTooLarge)
		}
		page, ok := openArray(r, resp.body)
		if !ok {
			return nil, r.unexpected(resp, "the response is not a list")
		}
		// Decode items one by one, so that a huge array of empty items cannot exhaust the memory.
		for page.More() {
			var v T
			err := page.Decode(&v)
			switch {
			case err != nil:
				return nil, r.unexpected(resp, "an item of the list cannot be decoded") // The error may quote the response.
			case v.id() <= 0:
				return nil, r.unexpected(resp, "an item of the list has no id")
			case seen[v.id()]:
				// The pages have shifted between two requests, so another item may be missing.
				return nil, r.error(ReasonUnavailable, "the list changed while it was read")
			case len(all) == maxItems:
				return nil, r.error(ReasonNotAPI, "the list is too long")
			}
			seen[v.id()] = true
			all = append(all, v)
		}
		next, err := c.nextPage(r, resp)
		if err != nil {
			return all, err
		}
		if next == nil {
			return all, nil
		}
		r.query = next
	}
	return nil, r.error(ReasonNotAPI, "the list is too long")
}

// openArray returns a decoder that is at the first item of a JSON array. null is an empty array.
func openArray(r request, body []byte) (*json.Decoder, bool) {
	if r.query.Has("name") && bytes.HasPrefix(body, []byte("{")) {
		body = slices.Concat([]byte("["), body, []byte("]")) // A search can return the object instead of a list.
	}
	page := json.NewDecoder(bytes.NewReader(body))
	start, err := page.Token()
	isArrayOrNull := start == json.Delim('[') || start == nil
	return page, err == nil && isArrayOrNull && json.Valid(body)
}

// nextPage returns the query of the next page, or nil.
func (c *Client) nextPage(r request, resp *response) (url.Values, error) {
	for _, h := range resp.header.Values("Link") {
		for link := range strings.SplitSeq(h, ",") {
			target, params, _ := strings.Cut(strings.TrimSpace(link), ">")
			if !relNext.MatchString(params) {
				continue
			}
			here := c.base.JoinPath(r.path)
			u, err := here.Parse(strings.TrimPrefix(target, "<"))
			if err != nil || !strings.HasSuffix(u.Path, r.path) {
				return nil, r.unexpected(resp, "the next page of the list has another path")
			}
			return u.Query(), nil
		}
	}
	return nil, nil
}

// relNext matches the parameters of a link to the next page.
var relNext = regexp.MustCompile(`(?i);\s*rel="?next"?\s*(;|$)`)

// findByName returns the item with a name, or nil. It compares the names again, because some servers
// return all names with this prefix.
func findByName[T item](ctx context.Context, c *Client, r request, name string, nameOf func(T) string) (*T, error) {
	r.query = url.Values{"name": {name}}
	all, err := list[T](ctx, c, r)
	if err != nil && !IsNotFound(err) {
		return nil, err
	}
	matches := slices.DeleteFunc(all, func(v T) bool { return nameOf(v) != name })
	switch len(matches) {
	case 0:
		return nil, nil
	case 1:
		return &matches[0], nil
	}
	first, second := matches[0].id(), matches[1].id()
	return nil, r.error(ReasonAmbiguous, fmt.Sprintf("%d and %d are both called %q", min(first, second), max(first, second), name))
}
