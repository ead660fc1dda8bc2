package registry

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"
)

const (
	maxSilence = 15 * time.Second // nodes send a message at least every five seconds
	maxAge     = 10 * time.Second // a node whose data is older may be partitioned
)

// errRenamed ends a stream that was opened before the client knew its service. The watch resumes at once.
var errRenamed = errors.New("the reported service has changed")

// View has the instances of a service, which a goroutine keeps up to date. They stay available during an outage.
type View struct {
	service, path string
	cancel        context.CancelFunc
	balancer      balancer
	cancellations cancellations

	mu                   monitor
	synced, live, closed bool // written only by the goroutine
	err                  *Error
	updated              time.Time
	elsewhere            string // a hint, if the service has been missing since the snapshot and other namespaces have it

	// Only the goroutine uses the remaining fields.
	retry           *retry
	replica         replica
	reconnectSpread time.Duration
}

// View starts to watch a service, and returns at once.
func (c *Client) View(query Query) (*View, error) {
	if err := c.checkQuery(query); err != nil {
		return nil, err
	}
	namespace, name := splitService(query.Service, c.namespace)
	values := url.Values{"namespace": {namespace}, "services": {name}, "filter": {"all"}, "selector": {query.Selector}}
	ctx, cancel := context.WithCancel(c.ctx)
	v := &View{
		service: name, path: "/v1/watch?" + values.Encode(), cancel: cancel, balancer: balancer{zone: query.Zone},
		retry: c.newRetry("view", query.Service), replica: replica{query: query, instances: map[string]*Instance{}},
	}
	go v.run(ctx)
	return v, nil
}

// Instances returns the instances that should get traffic, sorted by id.
func (v *View) Instances() []*Instance { return trafficRule(v.balancer.known()) }

// Stale reports whether the view may be missing changes, and the cause of the current failure, if any.
func (v *View) Stale() (bool, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	// The timeout of the watch is late after a pause of the process.
	return !v.live || time.Since(v.updated) > maxSilence, v.err.orNil()
}

// Changed returns a channel that is closed when the view may have changed. Call it before reading the view.
func (v *View) Changed() <-chan struct{} {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.mu.next()
}

// Wait blocks until the first snapshot. It fails at once if the registry denies or rejects the watch.
func (v *View) Wait(ctx context.Context) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.mu.await(ctx, func() bool { return v.synced || v.closed || v.err != nil && !v.err.Transient() })
	if v.synced {
		return nil
	}
	return cmp.Or(errors.Join(v.err.orNil(), ctx.Err()), ErrClosed)
}

// Choose returns an instance whose id is not excluded, or an error that wraps [ErrNoInstance].
func (v *View) Choose(exclude ...string) (Choice, error) {
	if choice, ok := v.balancer.choose(exclude); ok {
		return choice, nil
	}
	statuses := map[Status]int{}
	for _, each := range v.balancer.known() {
		statuses[each.Status]++
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	cause := fmt.Errorf("known statuses: %v, %d excluded", statuses, len(exclude))
	if !v.synced {
		cause = cmp.Or(v.err.orNil(), errors.New("the registry has not responded yet"))
	} else if len(statuses) == 0 && v.replica.query.PassingOnly {
		cause = errors.New("none is passing" + v.elsewhere)
	} else if len(statuses) == 0 {
		cause = errors.New("none is registered or matches" + v.elsewhere)
	}
	return Choice{}, fmt.Errorf("%w: %s: %w", ErrNoInstance, v.replica.query.Service, cause)
}

// Close stops the updates. The view keeps its last instances.
func (v *View) Close() { v.cancel() }

func (v *View) run(ctx context.Context) {
	defer v.mu.change(func() { v.live, v.closed = false, true })
	for {
		err := v.retry.attempt(ctx, v.watch)
		if ctx.Err() != nil {
			return
		}
		if errors.Is(err.cause, errRenamed) {
			continue
		}
		var spread time.Duration
		if v.live {
			spread = jitter(cmp.Or(v.reconnectSpread, 200*time.Millisecond), 0, 1)
		}
		v.mu.change(func() { v.live, v.err = false, err })
		switch err.Reason {
		case "REVISION_IN_FUTURE":
			v.replica.position = ""
		case "INVALID_FIELD":
			v.retry.logger.Error("the watch was rejected", "error", err)
			return
		}
		sleep(ctx, spread+v.retry.failed(err))
		// A view without a snapshot needs no turn, because callers may be waiting for it.
		for v.retry.allNodesFailed && v.synced && ctx.Err() == nil && !v.retry.client.outage.takeTurn() {
			sleep(ctx, jitter(maxTurnPoll, 0, 1))
		}
	}
}

// watch follows one stream, and always returns an error.
func (v *View) watch(ctx context.Context, node string, timeout *time.Timer) error {
	path, header := v.path, http.Header{}
	if v.replica.position != "" {
		header.Set("Last-Event-ID", v.replica.position)
	}
	// A resumed watch cannot go back in time. For a first snapshot, stale data is better than none.
	if v.replica.position != "" || !v.synced && v.retry.failures >= 2 {
		path += "&read.consistency=local"
	}
	reported := v.retry.client.service.Load()
	stream, err := v.retry.client.send(ctx, "GET", node+path, header, nil)
	if err != nil {
		return err
	}
	defer stream.Close()
	opened := time.Now()
	v.replica.parts = nil
	timeout.Reset(max(maxSilence, v.retry.timeout))
	return readEvents(stream, func(e event) error {
		timeout.Reset(max(maxSilence, v.retry.timeout))
		err := v.handle(e, opened)
		if err == nil && v.live && len(v.replica.parts) == 0 && reported != v.retry.client.service.Load() {
			return errRenamed
		}
		return err
	})
}

func (v *View) handle(e event, opened time.Time) error {
	if e.kind == "error" {
		return decodeError(http.StatusOK, []byte(e.data))
	} else if !slices.Contains([]string{"snapshot", "synced", "changes", "bookmark", "resync"}, e.kind) {
		return nil
	}
	var data struct{ Snapshot, Synced, Changes, Bookmark, Resync *watchMessage }
	err := json.Unmarshal([]byte(e.data), &data)
	message := cmp.Or(data.Snapshot, data.Synced, data.Changes, data.Bookmark, data.Resync)
	if err != nil || message == nil {
		return cmp.Or(err, errors.New("an event has no content"))
	}
	v.reconnectSpread = cmp.Or(message.ReconnectSpread.duration(), v.reconnectSpread)
	if !v.replica.apply(e, message) {
		return nil
	}
	v.retry.client.outage.end() // even if the data is stale
	if e.kind != "bookmark" {
		v.mu.Lock()
		v.elsewhere = message.elsewhere()
		v.mu.Unlock()
	}
	if v.replica.expire() || e.kind != "bookmark" {
		v.balancer.replace(v.replica.sorted())
	}
	if message.Header.Age.duration() <= maxAge {
		v.mu.change(func() { v.synced, v.live, v.err, v.updated = true, true, nil, time.Now() })
		v.retry.timeout = minTimeout
		v.retry.succeeded()
		return nil
	}
	v.mu.change(func() { v.synced, v.live = true, false })
	if time.Since(opened) >= maxAge {
		return &Error{Reason: "NO_QUORUM", Detail: "node " + message.Header.NodeID + " has no quorum, so its data may be stale"}
	}
	return nil
}
