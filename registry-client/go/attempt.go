package registry

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const minCancelledTime = 100 * time.Millisecond

// cancellations decides which cancellations of one view count as deadlines. A proxy sees no more than a cancellation if
// the deadline of its client passes.
type cancellations struct {
	mu          sync.Mutex
	lastCounted time.Time
}

// count ignores an early cancellation, and counts a burst once, because one event may cancel the calls to all instances.
func (c *cancellations) count(started, now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if min(now.Sub(started), now.Sub(c.lastCounted)) < minCancelledTime {
		return false
	}
	c.lastCounted = now
	return true
}

// attempt is one try of a request, and records how far it got.
type attempt struct {
	request           *http.Request
	body              *lentBody // nil if there is no body, or GetBody can replay it
	started           time.Time
	queued, contacted atomic.Bool // it has asked the pool for a connection; it has started to dial, or has a connection
	sent              atomic.Bool
}

func newAttempt(req *http.Request, body io.ReadCloser) *attempt {
	a := &attempt{started: time.Now()}
	// A shallow copy, because the caller may fill in the trailers while the body is read.
	a.request = req.WithContext(httptrace.WithClientTrace(req.Context(), &httptrace.ClientTrace{
		GetConn:      func(string) { a.queued.Store(true) },
		DNSStart:     func(httptrace.DNSStartInfo) { a.contacted.Store(true) },
		ConnectStart: func(_, _ string) { a.contacted.Store(true) },
		GotConn:      func(httptrace.GotConnInfo) { a.contacted.Store(true) },
		WroteHeaders: func() { a.sent.Store(true) },
	}))
	a.request.Header = req.Header.Clone() // a base transport that adds a header must not add it twice
	a.request.Body = body
	if body != nil && body != http.NoBody && req.GetBody == nil {
		a.body = &lentBody{source: body}
		a.request.Body = a.body
	}
	return a
}

// instanceFailed reports whether an error counts against the instance. An error of the caller, or an unknown one, does not.
func (a *attempt) instanceFailed(err error, cancelled *cancellations) bool {
	if a.waitsForCaller() || isLocal(err) {
		return false
	}
	ended := a.request.Context().Err()
	_, network := errors.AsType[*net.OpError](err)
	failed := a.contacted.Load() || network ||
		!a.queued.Load() && (ended != nil || errors.Is(err, context.DeadlineExceeded)) // the base transport may report no events
	// The cause of a cancellation is ignored, because an errgroup passes on the timeout of another call.
	return failed && (!errors.Is(ended, context.Canceled) || cancelled.count(a.started, time.Now()))
}

func (a *attempt) waitsForCaller() bool { return a.body != nil && a.body.stalled.Load() }

// mayRepeat reports whether the request may go to another instance. A base transport that retries or follows redirects can
// fail to connect after it has sent the request. That is harmless only for a read, which net/http itself resends if a
// pooled connection breaks.
func (a *attempt) mayRepeat(err error, base http.RoundTripper) bool {
	network, ok := errors.AsType[*net.OpError](err)
	method := a.request.Method
	readOnly := method == "" || method == http.MethodGet || method == http.MethodHead
	return ok && network.Op == "dial" && (readOnly || !a.sent.Load() || resendsOnlyUnprocessed(base, a.request))
}

// resendsOnlyUnprocessed reports whether a transport dials again only if the server cannot have processed the request, as
// after the GOAWAY of a stopping HTTP/2 server. That is true of net/http, unless it considers the request idempotent.
func resendsOnlyUnprocessed(transport http.RoundTripper, req *http.Request) bool {
	if combined, ok := transport.(*balancedTransport); ok {
		return resendsOnlyUnprocessed(combined.base, req)
	}
	_, plain := transport.(*http.Transport)
	_, key := req.Header["Idempotency-Key"]
	_, legacyKey := req.Header["X-Idempotency-Key"]
	return plain && !key && !legacyKey && req.Method != http.MethodOptions && req.Method != http.MethodTrace
}

// isLocal recognizes a lack of sockets, and a body that differs from its declared length, for which net/http has no type.
func isLocal(err error) bool {
	if network, ok := errors.AsType[*net.OpError](err); ok && network.Op == "dial" {
		return strings.HasPrefix(network.Err.Error(), "socket: ")
	}
	return strings.Contains(err.Error(), "http: ContentLength=")
}

// lentBody lends a body that cannot be replayed to one attempt. A transport closes the body even if it could not
// connect, so Close is delayed until it is known that no other attempt needs it.
type lentBody struct {
	source  io.ReadCloser
	stalled atomic.Bool // a Read is waiting for the caller, or has failed

	mu       sync.Mutex
	owned    bool // no other attempt will get the source
	returned bool // another attempt has it
	closed   bool
}

func (b *lentBody) Read(p []byte) (int, error) {
	b.mu.Lock()
	usable := !b.returned && !b.closed
	b.owned = b.owned || usable
	b.mu.Unlock()
	if !usable {
		return 0, http.ErrBodyReadAfterClose
	}
	b.stalled.Store(true)
	n, err := b.source.Read(p)
	b.stalled.Store(err != nil && err != io.EOF)
	return n, err
}

func (b *lentBody) Close() error {
	b.mu.Lock()
	due := b.owned && !b.closed
	b.closed = true
	b.mu.Unlock()
	if due {
		return b.source.Close()
	}
	return nil
}

// finish ends the loan, and reports whether the request is repeated: if that is wanted, and the body is unread.
func (b *lentBody) finish(repeat bool) bool {
	if b == nil {
		return repeat
	}
	b.mu.Lock()
	repeat = repeat && !b.owned
	due := !repeat && !b.owned && b.closed
	b.returned, b.owned = repeat, !repeat
	b.mu.Unlock()
	if due {
		b.source.Close()
	}
	return repeat
}
