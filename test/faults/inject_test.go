package faults

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// This file decides which requests of the provider fail. The proxies call faultOf for each request.
// Each namespace has one Tenant, and one operation on it at a time, such as its creation. begin plans
// a fault at one write of this operation, and faultOf returns the fault when that write arrives.

type server string

const (
	serverPG  server = "PostgreSQL"
	serverKV  server = "OpenBao"
	serverAPI server = "API server"
)

// A fault is what happens at a write.
type fault string

const (
	// The provider is killed before the server receives the write, or before the provider receives
	// the response.
	faultKillBefore fault = "provider killed before"
	faultKillAfter  fault = "provider killed after"
	// The connection closes before the server receives the write, or before the provider receives
	// the response.
	faultRefused fault = "connection closed before"
	faultLost    fault = "response lost"
	// The write or the response arrives after the provider's timeout.
	faultLate fault = "write late"
	faultSlow fault = "response late"
	// The server accepts no connections.
	faultDown fault = "server down"

	faultFull     fault = "too many connections"
	faultReadOnly fault = "read-only"
	faultStarting fault = "server is starting"

	faultSealed    fault = "sealed"
	faultForbidden fault = "403"
	faultError     fault = "500"
	faultConflict  fault = "409"
)

var (
	kills        = []fault{faultKillBefore, faultKillAfter}
	serverFaults = map[server][]fault{
		serverPG:  {faultRefused, faultLost, faultLate, faultSlow, faultDown, faultFull, faultReadOnly, faultStarting},
		serverKV:  {faultRefused, faultLost, faultLate, faultSlow, faultDown, faultSealed, faultForbidden, faultError},
		serverAPI: {faultRefused, faultLost, faultDown, faultConflict, faultError},
	}
	// outages affect all requests to the server for some time. Other faults affect one write.
	outages = []fault{faultDown, faultFull, faultReadOnly, faultStarting, faultSealed, faultForbidden}
)

const (
	// outageTime is longer than the first back-offs of the provider.
	outageTime = 1500 * time.Millisecond
	// reconcileTimeout of the provider.
	reconcileTimeout = 6 * time.Second
	// lateness of late writes and responses.
	lateness = reconcileTimeout + time.Second
)

// A point identifies the write at which a fault is injected, such as the second ALTER ROLE of an
// operation. n starts at 1.
type point struct {
	server server
	write  string
	n      int
}

func (p point) String() string { return fmt.Sprintf("%s: %s #%d", p.server, p.write, p.n) }

// An injection is a fault at a point. The zero value is no injection.
type injection struct {
	point point
	fault fault
}

func (i injection) String() string {
	if i.fault == "" {
		return "no fault"
	}
	return fmt.Sprintf("%s, %s", i.point, i.fault)
}

// injector is shared by all proxies.
var injector = &faultInjector{operations: map[string]*progress{}, down: map[server]outage{}}

// A faultInjector counts the writes of each namespace and decides which of them fail.
type faultInjector struct {
	mu         sync.Mutex
	operations map[string]*progress
	down       map[server]outage
}

// progress of the current operation in a namespace.
type progress struct {
	injection injection
	injected  bool
	writes    []point
	lastWrite time.Time
}

type outage struct {
	fault fault
	until time.Time
}

// begin starts an operation in a namespace.
func (i *faultInjector) begin(ns string, inj injection) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.operations[ns] = &progress{injection: inj, lastWrite: time.Now()}
}

// state returns the progress of the current operation in a namespace.
func (i *faultInjector) state(ns string) progress {
	i.mu.Lock()
	defer i.mu.Unlock()
	p := *i.operations[ns]
	p.writes = slices.Clone(p.writes)
	return p
}

// faultOf counts a write and returns the fault of the request, or "" for none. write describes the
// request, such as "ALTER ROLE", and is empty for a read. ns is empty if the request is for no Tenant.
func (i *faultInjector) faultOf(srv server, ns, write string) fault {
	i.mu.Lock()
	defer i.mu.Unlock()
	ongoing := i.down[srv].fault
	isOver := !time.Now().Before(i.down[srv].until)
	if isOver || (ongoing == faultReadOnly && write == "") {
		ongoing = ""
	}
	op, ok := i.operations[ns]
	if !ok || write == "" {
		return ongoing
	}
	p := point{server: srv, write: write, n: 1}
	for _, o := range op.writes {
		if o.server == srv && o.write == write {
			p.n++
		}
	}
	op.writes, op.lastWrite = append(op.writes, p), time.Now()
	if op.injected || op.injection.point != p {
		return ongoing
	}
	op.injected = true
	if f := op.injection.fault; slices.Contains(outages, f) {
		i.down[srv] = outage{fault: f, until: time.Now().Add(outageTime)}
	}
	return op.injection.fault
}

// interrupt injects a fault that is the same for all protocols. The caller closes the connection
// afterwards. deliver sends the request to the server and discards the response.
func interrupt(f fault, deliver func()) {
	kill := func() { _ = p.Runtime.Kill(product.Provider) } // It fails only if the provider is not running.
	switch f {
	case faultKillBefore:
		kill()
	case faultKillAfter:
		deliver()
		kill()
	case faultLost:
		deliver()
	case faultLate:
		time.Sleep(lateness)
		deliver()
	case faultSlow:
		deliver()
		time.Sleep(lateness)
	}
}
