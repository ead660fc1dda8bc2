package registry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/url"
	"strings"
	"time"
)

const (
	drainTime        = 2 * time.Second // for callers to learn of the drain
	maxDrainTime     = 5 * time.Second // if the registry does not confirm it
	maxCloseTime     = 5 * time.Second
	maxStoppingDelay = time.Second
	reclaimInterval  = 5 * time.Second
	maxReasonLength  = 255
)

// State is the state of a registration.
type State string

// The states of a registration.
const (
	StateRegistering State = "registering"
	StateRegistered  State = "registered"
	StateReplaced    State = "replaced" // another process holds the id; the registration waits until it is vacant
	StateRejected    State = "rejected" // a field is invalid or too large; the registration has stopped
	StateClosed      State = "closed"
)

// Update has the fields to change. Zero values stay unchanged.
type Update struct {
	Status   Status
	Weight   int
	Metadata map[string]string // replaces all entries
}

// Registration is an instance whose lease a goroutine renews.
type Registration struct {
	servicePath, path, clientID string
	ttl                         time.Duration
	abandon                     context.CancelFunc
	finished                    chan struct{}

	mu          monitor
	spec        Spec
	state       State  // written only by the goroutine
	leaseID     uint64 // written only by the goroutine
	err         *Error
	unconfirmed object // the updated fields
	updates     int
	drainedAt   time.Time
	closing     bool
	crash       string // its reason
	closeErr    error

	// Only the goroutine uses the remaining fields.
	retry    *retry
	sequence int
	pending  object // the Register request, which must not change between attempts
	due      time.Time
	expiry   time.Time
}

// Register starts to keep an instance registered, and returns at once.
func (c *Client) Register(spec Spec) (*Registration, error) {
	spec, err := spec.normalized()
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.registrations == nil {
		return nil, ErrClosed
	}
	ctx, cancel := context.WithCancel(c.ctx)
	r := &Registration{
		servicePath: c.path(spec.Service), path: c.path(spec.Service) + "/" + segment(spec.ID),
		clientID: fmt.Sprintf("%016x%016x", rand.Uint64(), rand.Uint64()), abandon: cancel, finished: make(chan struct{}),
		ttl: spec.TTL, spec: spec, state: StateRegistering, unconfirmed: object{},
		retry: c.newRetry("registration", spec.Service+"/"+spec.ID),
	}
	// Two hung nodes must not use up a short TTL.
	r.retry.minTimeout = min(minTimeout, max(500*time.Millisecond, spec.TTL*2/15))
	r.retry.maxDelay = min(maxDelay, spec.TTL/6)
	c.registrations[r] = true
	_, name := splitService(spec.Service, c.namespace)
	c.adoptService(name)
	go func() {
		defer cancel()
		r.run(ctx)
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.registrations, r)
	}()
	return r, nil
}

// State returns the current state, the latest lease id, and the cause of the current failure, if any.
func (r *Registration) State() (state State, leaseID uint64, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.state, r.leaseID, r.err.orNil()
}

// Changed returns a channel that is closed when the state may have changed. Call it before reading the state.
func (r *Registration) Changed() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.mu.next()
}

// Wait blocks until the instance is registered with all updates. It fails at once if the registry denies or rejects a request.
func (r *Registration) Wait(ctx context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	done := func() bool { return r.state == StateRegistered && len(r.unconfirmed) == 0 }
	r.mu.await(ctx, func() bool { return done() || r.closing || r.err != nil && !r.err.Transient() })
	if done() {
		return nil
	}
	return cmp.Or(errors.Join(r.err.orNil(), ctx.Err()), ErrClosed)
}

// Update changes the instance, and calls Wait. A valid update is retried even if Wait fails.
func (r *Registration) Update(ctx context.Context, update Update) (err error) {
	r.mu.change(func() { err = r.apply(update) })
	if err != nil {
		return err
	}
	return r.Wait(ctx)
}

// Drain sets StatusDraining, and blocks until callers have had time to notice: two to five seconds.
func (r *Registration) Drain(ctx context.Context) {
	r.mu.change(func() { _ = r.apply(Update{Status: StatusDraining}) }) // always valid
	r.mu.Lock()
	defer r.mu.Unlock()
	for r.state == StateRegistered && time.Now().Before(r.drainedAt) && ctx.Err() == nil {
		deadline := r.drainedAt
		r.mu.awaitUntil(ctx, deadline, func() bool { return r.state != StateRegistered || !r.drainedAt.Equal(deadline) })
	}
}

// Close drains the instance, and deregisters it. If that fails for five seconds, or ctx ends, the lease is left to expire.
// If it is deferred and runs because of a panic, it reports a crash.
func (r *Registration) Close(ctx context.Context) error { return r.close(ctx, panicReason()) }

// CloseAsCrashed deregisters the instance at once, as a loss. The history of its service shows the reason.
func (r *Registration) CloseAsCrashed(ctx context.Context, reason string) error {
	if err := check(reason != "", "reason", reason, `a text such as "the disk is full"`); err != nil {
		return err
	}
	return r.close(ctx, reason)
}

func (r *Registration) close(ctx context.Context, crash string) error {
	if crash == "" {
		r.Drain(ctx)
	}
	r.mu.change(func() { r.closing, r.crash = true, cmp.Or(r.crash, fmt.Sprintf("%.*s", maxReasonLength, crash)) })
	ctx, cancel := context.WithTimeout(ctx, maxCloseTime)
	defer cancel()
	context.AfterFunc(ctx, r.abandon)
	<-r.finished
	return r.closeErr
}

func (r *Registration) apply(update Update) error {
	spec := r.spec
	spec.Status, spec.Weight = cmp.Or(update.Status, spec.Status), cmp.Or(update.Weight, spec.Weight)
	if update.Metadata != nil {
		spec.Metadata = update.Metadata
	}
	spec, err := spec.normalized()
	if err != nil {
		return err
	}
	fields := spec.encode()
	fields["metadata"] = object{"entries": spec.Metadata}
	for name, set := range map[string]bool{"status": update.Status != "", "weight": update.Weight != 0, "metadata": update.Metadata != nil} {
		if set {
			r.unconfirmed[name] = fields[name]
		}
	}
	r.spec = spec
	r.updates++
	r.limitDrain(maxDrainTime)
	return nil
}

func (r *Registration) limitDrain(limit time.Duration) {
	if r.spec.Status != StatusDraining {
		r.drainedAt = time.Time{}
	} else if r.drainedAt.IsZero() || time.Until(r.drainedAt) > limit {
		r.drainedAt = time.Now().Add(limit)
	}
}

func (r *Registration) run(ctx context.Context) {
	defer close(r.finished)
	for step := r.nextStep(ctx); step != nil; step = r.nextStep(ctx) {
		if err := step(ctx); err != nil {
			r.failed(ctx, err)
		} else {
			r.succeeded(r.state)
		}
	}
	if r.state == StateRegistered {
		r.closeErr = fmt.Errorf("registry: the instance was not removed, and will expire: %w", cmp.Or(r.err.orNil(), ctx.Err()))
	}
	if r.state != StateRejected {
		r.mu.change(func() { r.state = StateClosed })
	}
}

func (r *Registration) nextStep(ctx context.Context) func(context.Context) *Error {
	r.mu.Lock()
	defer r.mu.Unlock()
	registered := r.state == StateRegistered
	r.mu.awaitUntil(ctx, r.due, func() bool { return r.closing || registered && len(r.unconfirmed) > 0 })
	switch {
	case ctx.Err() != nil, r.state == StateRejected, r.closing && !registered:
		return nil
	case r.closing:
		return r.deregister
	case !registered:
		return r.register
	case time.Now().Before(r.due):
		return r.sendUpdate
	default:
		return r.renew
	}
}

func (r *Registration) succeeded(state State) {
	r.retry.succeeded()
	r.mu.change(func() { r.state, r.err = state, nil })
}

func (r *Registration) failed(ctx context.Context, err *Error) {
	if !err.Transient() {
		r.pending = nil // the registry would return the same result for the same request id
	}
	switch {
	case err.Reason == "LEASE_REPLACED" || err.Reason == "INSTANCE_EXISTS":
		if r.state != StateReplaced {
			r.retry.logger.Warn("the instance was replaced by another process; waiting until its id is vacant")
		}
		r.due = time.Now().Add(jitter(reclaimInterval, 0.8, 1.2))
		r.succeeded(StateReplaced)
	case err.Reason == "LEASE_UNKNOWN" || err.Reason == "INSTANCE_NOT_FOUND":
		r.due = time.Now()
		r.succeeded(StateRegistering)
	case (err.Reason == "INVALID_FIELD" || err.Reason == "REQUEST_ENTITY_TOO_LARGE") && r.state != StateRegistered:
		r.retry.logger.Error("the registration was rejected", "error", err)
		r.mu.change(func() { r.state, r.err = StateRejected, err })
	default:
		err.retryAfter = min(err.retryAfter, r.maxRequestedDelay())
		deadline := time.Now().Add(r.retry.failed(err))
		r.mu.change(func() { r.err = err })
		r.mu.Lock()
		defer r.mu.Unlock()
		closing := r.closing
		r.mu.awaitUntil(ctx, deadline, func() bool { return r.closing != closing })
	}
}

// maxRequestedDelay limits the delay that a node asks for, so that a renewal, a drain or a deregistration is retried in time.
func (r *Registration) maxRequestedDelay() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	limit := maxDelay
	if r.closing || time.Now().Before(r.drainedAt) {
		limit = maxStoppingDelay
	}
	if left := time.Until(r.expiry); left > 0 {
		return min(limit, left/3)
	}
	return limit
}

func (r *Registration) register(ctx context.Context) *Error {
	if r.pending == nil {
		request, err := r.precondition(ctx)
		if err != nil {
			return err
		}
		r.mu.Lock()
		request["request_id"], request["instance"] = r.requestID(), r.spec.encode()
		r.mu.Unlock()
		r.pending = request
	}
	sent := time.Now()
	result, err := r.retry.request(ctx, "POST", r.servicePath, r.pending)
	if err == nil {
		r.pending, r.retry.maxTimeout = nil, min(maxTimeout, max(5*time.Second, r.ttl/2))
		r.scheduleRenewal(sent)
		r.mu.change(func() { r.state, r.leaseID, r.err = StateRegistered, result.LeaseID, nil })
	}
	return err
}

// precondition ensures that only the first registration can replace a live holder of the id.
func (r *Registration) precondition(ctx context.Context) (object, *Error) {
	if r.leaseID == 0 {
		return object{}, nil
	} else if r.state != StateReplaced {
		return object{"previous_lease_id": fmt.Sprint(r.leaseID)}, nil
	}
	result, err := r.retry.request(ctx, "GET", r.path, nil)
	if err != nil && (err.Reason == "INSTANCE_NOT_FOUND" || err.Reason == "PERMISSION_DENIED") {
		return object{"if_absent": true}, nil
	}
	if holder := result.Instance; err == nil && holder.Status == "EFFECTIVE_STATUS_LAPSED" && !holder.Healthy {
		return object{"previous_lease_id": fmt.Sprint(holder.LeaseID)}, nil
	}
	return nil, cmp.Or(err, &Error{Reason: "INSTANCE_EXISTS", Detail: "the id is in use", Status: 409})
}

func (r *Registration) renew(ctx context.Context) *Error {
	sent := time.Now()
	result, err := r.retry.request(ctx, "POST", "/v1/leases:renew", object{"lease_ids": []string{fmt.Sprint(r.leaseID)}})
	if err != nil {
		return err
	}
	switch status := strings.TrimPrefix(result.Renewals[0].Status, "RENEWAL_STATUS_"); status {
	case "UNKNOWN", "REPLACED":
		return &Error{Reason: "LEASE_" + status, Detail: "the lease was not renewed", Status: 400}
	case "DENIED":
		r.retry.client.transport.CloseIdleConnections() // as after any other denial
		return &Error{Reason: "PERMISSION_DENIED", Detail: "the caller lacks the register permission", Status: 403}
	}
	r.scheduleRenewal(sent)
	return nil
}

func (r *Registration) scheduleRenewal(sent time.Time) {
	now := time.Now()
	r.expiry = sent.Add(r.ttl)
	r.due = now.Add(renewalDelay(jitter(r.ttl/3, 0.8, 1)-now.Sub(sent), now))
}

// renewalDelay shortens a delay so that it ends on a half second of the wall clock, where the renewals of all clients
// share a log entry. It uses one reading of that clock, so a jump of the clock cannot postpone a renewal.
func renewalDelay(delay time.Duration, now time.Time) time.Duration {
	if delay > 2*time.Second {
		delay = now.Add(delay).Truncate(500 * time.Millisecond).Sub(now)
	}
	// The minimum leaves a turn for an update, even if renewals take longer than their interval.
	return max(delay, 50*time.Millisecond)
}

func (r *Registration) sendUpdate(ctx context.Context) *Error {
	r.mu.Lock()
	request, updates := maps.Clone(r.unconfirmed), r.updates
	r.mu.Unlock()
	request["request_id"], request["lease_id"] = r.requestID(), fmt.Sprint(r.leaseID)
	_, err := r.retry.request(ctx, "PATCH", r.path, request)
	r.mu.change(func() {
		if err == nil && r.updates == updates {
			clear(r.unconfirmed)
			r.limitDrain(drainTime)
		}
	})
	return err
}

func (r *Registration) deregister(ctx context.Context) *Error {
	r.mu.Lock()
	path, query := fmt.Sprint(r.path, "?lease_id=", r.leaseID), ""
	if r.crash != "" {
		query = "&crashed=true&reason=" + url.QueryEscape(strings.ToValidUTF8(r.crash, "?"))
	}
	r.mu.Unlock()
	result, err := r.retry.request(ctx, "DELETE", path+query, nil)
	if query != "" && err != nil && err.Reason == "INVALID_FIELD" { // a node of release 1.3 rejects the parameters
		result, err = r.retry.request(ctx, "DELETE", path, nil)
	}
	if err != nil {
		return err
	}
	if query != "" && !result.ReasonRecorded {
		r.retry.logger.Warn("the instance has crashed, but a cluster before release 2.0 records a planned stop")
		r.retry.client.logs.flush() // the process is about to end
	}
	r.succeeded(StateClosed)
	return nil
}

func (r *Registration) requestID() object {
	// lowest_unanswered makes the registry reject earlier requests that arrive late.
	r.sequence++
	return object{"client_id": r.clientID, "sequence": r.sequence, "lowest_unanswered": r.sequence}
}
