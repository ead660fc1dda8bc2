package registry

import (
	"cmp"
	"sync"
	"time"
)

const (
	minOutageFailures = 3                      // a single URL may be a load balancer with several nodes
	maxTurnPoll       = 500 * time.Millisecond // random polls share the turns fairly, and spread the reconnects
)

// outage is the backoff that the views of a client share while every node fails.
type outage struct {
	mu       sync.Mutex
	backoff  time.Duration
	nextTurn time.Time
}

func (o *outage) begin() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.backoff = cmp.Or(o.backoff, 500*time.Millisecond)
}

func (o *outage) end() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.backoff, o.nextTurn = 0, time.Time{}
}

// takeTurn reports whether the caller may try the nodes. Turns are timed, so a hung attempt blocks no other view.
func (o *outage) takeTurn() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if time.Now().Before(o.nextTurn) {
		return false
	}
	o.backoff, o.nextTurn = min(2*o.backoff, maxBackoff), time.Now().Add(jitter(o.backoff, 1, 1.5))
	return true
}
