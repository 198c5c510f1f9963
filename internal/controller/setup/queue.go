package setup

import (
	"slices"
	"sync"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// busyNamespaces is how many namespaces can use their maximum number of workers at the same time.
const busyNamespaces = 4

// ForControllerRuntime returns the options of a controller. MaxConcurrentReconciles applies to each
// namespace, and the controller has more workers than that.
//
// Tenants choose the servers of their objects. A server that never answers keeps a worker busy
// until the request times out. Without the limit, one tenant could keep all workers busy.
func (o Options) ForControllerRuntime() controller.Options {
	c := o.Options.ForControllerRuntime()
	limit := max(c.MaxConcurrentReconciles, 1)
	c.MaxConcurrentReconciles = busyNamespaces * limit
	c.NewQueue = func(name string, r workqueue.TypedRateLimiter[reconcile.Request]) workqueue.TypedRateLimitingInterface[reconcile.Request] {
		return newFairQueue(name, r, limit)
	}
	return c
}

// A fairQueue is a work queue that serves namespaces round-robin, and limits the number of workers
// for each namespace.
type fairQueue struct {
	workqueue.TypedRateLimitingInterface[reconcile.Request]

	roundRobin *roundRobin
}

func newFairQueue(name string, r workqueue.TypedRateLimiter[reconcile.Request], limit int) *fairQueue {
	t := &roundRobin{limit: limit, waiting: map[string][]reconcile.Request{}, running: map[string]int{}, firstRetry: map[reconcile.Request]bool{}}
	return &fairQueue{roundRobin: t, TypedRateLimitingInterface: workqueue.NewTypedRateLimitingQueueWithConfig(r,
		workqueue.TypedRateLimitingQueueConfig[reconcile.Request]{
			DelayingQueue: workqueue.NewTypedDelayingQueueWithConfig(workqueue.TypedDelayingQueueConfig[reconcile.Request]{
				Name:  name,
				Queue: workqueue.NewTypedWithConfig(workqueue.TypedQueueConfig[reconcile.Request]{Name: name, Queue: t}),
			}),
		})}
}

// Done implements workqueue.TypedInterface. The queue hides the requests of a namespace at its limit
// (see Len), so Done can make one available. No worker needs waking: the caller calls Get next.
func (q *fairQueue) Done(r reconcile.Request) {
	q.roundRobin.mu.Lock()
	q.roundRobin.running[r.Namespace]--
	if q.roundRobin.running[r.Namespace] == 0 {
		delete(q.roundRobin.running, r.Namespace)
	}
	q.roundRobin.mu.Unlock()
	q.TypedRateLimitingInterface.Done(r)
}

// AddRateLimited puts the first retry ahead of the other requests of its namespace. After Create, the
// managed reconciler uses such a retry to observe the object. If it runs at once, the writes of both
// reconciles come close together, and Crossplane reconciles the composite resource once for all of them.
func (q *fairQueue) AddRateLimited(r reconcile.Request) {
	q.roundRobin.mu.Lock()
	q.roundRobin.firstRetry[r] = q.NumRequeues(r) == 0
	q.roundRobin.mu.Unlock()
	q.TypedRateLimitingInterface.AddRateLimited(r)
}

// roundRobin has the waiting requests of a queue. It implements workqueue.Queue.
type roundRobin struct {
	// limit is the maximum number of workers for each namespace.
	limit int

	// The queue has its own lock, but does not hold it in Done and AddRateLimited.
	mu sync.Mutex
	// waiting has the requests of each namespace, and order has these namespaces. The first one has
	// the next turn.
	waiting map[string][]reconcile.Request
	order   []string
	// running is the number of workers that each namespace uses.
	running map[string]int
	// firstRetry has the requests that go to the front when they are added next.
	firstRetry map[reconcile.Request]bool
}

// Touch implements workqueue.Queue. A request that is added again keeps its place.
func (t *roundRobin) Touch(reconcile.Request) {}

func (t *roundRobin) Push(r reconcile.Request) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.waiting[r.Namespace]) == 0 {
		t.order = append(t.order, r.Namespace)
	}
	position := len(t.waiting[r.Namespace])
	if t.firstRetry[r] {
		position = 0
	}
	delete(t.firstRetry, r)
	t.waiting[r.Namespace] = slices.Insert(t.waiting[r.Namespace], position, r)
}

// Len returns the number of requests that can start now. While it is 0, workers wait.
func (t *roundRobin) Len() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	n := 0
	for _, namespace := range t.order {
		n += min(len(t.waiting[namespace]), t.limit-t.running[namespace])
	}
	return n
}

// Pop implements workqueue.Queue. It is only called if Len is not 0.
func (t *roundRobin) Pop() reconcile.Request {
	t.mu.Lock()
	defer t.mu.Unlock()
	i := slices.IndexFunc(t.order, func(namespace string) bool { return t.running[namespace] < t.limit })
	namespace := t.order[i]
	t.order = slices.Delete(t.order, i, i+1)
	t.running[namespace]++
	r, others := t.waiting[namespace][0], t.waiting[namespace][1:]
	if len(others) == 0 {
		delete(t.waiting, namespace)
		return r
	}
	t.waiting[namespace] = others
	t.order = append(t.order, namespace)
	return r
}
