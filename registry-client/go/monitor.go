package registry

import (
	"context"
	"sync"
	"time"
)

// monitor is a mutex with which goroutines can wait for a change. Unlike sync.Cond, it supports contexts.
type monitor struct {
	sync.Mutex
	changed chan struct{}
}

// change calls f under the lock, and wakes all waiting goroutines.
func (m *monitor) change(f func()) {
	m.Lock()
	defer m.Unlock()
	f()
	if m.changed != nil {
		close(m.changed)
		m.changed = nil
	}
}

// next returns a channel that the next change closes. The caller must hold the lock.
func (m *monitor) next() <-chan struct{} {
	if m.changed == nil {
		m.changed = make(chan struct{})
	}
	return m.changed
}

// await waits until done returns true or ctx ends. The caller must hold the lock, which is released meanwhile.
func (m *monitor) await(ctx context.Context, done func() bool) {
	for !done() && ctx.Err() == nil {
		changed := m.next()
		m.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		m.Lock()
	}
}

// awaitUntil is like await, with a deadline.
func (m *monitor) awaitUntil(ctx context.Context, deadline time.Time, done func() bool) {
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	m.await(ctx, done)
}

func sleep(ctx context.Context, d time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	<-ctx.Done()
}
