package registry

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

const (
	maxQueuedLogBytes = 4 << 20
	logRecordBytes    = 512 // the approximate size of a record without its text
	maxLogFlushTime   = 500 * time.Millisecond
)

// logQueue calls a log handler in a goroutine of its own, so that a blocked handler cannot stop renewals or watches.
// Once it is full, it drops records until it is empty, and then reports their number.
type logQueue struct {
	target *slog.Logger

	mu      sync.Mutex
	records []queuedRecord
	bytes   int
	dropped int
	done    chan struct{} // closed when the goroutine ends; nil if none is running
}

type queuedRecord struct {
	handler slog.Handler
	record  slog.Record
	bytes   int
}

// queueHandler adds the records for a handler to a queue.
type queueHandler struct {
	slog.Handler
	queue *logQueue
}

func (h queueHandler) Handle(_ context.Context, record slog.Record) error {
	bytes := logRecordBytes + len(record.Message)
	record.Attrs(func(attr slog.Attr) bool {
		bytes += len(attr.String())
		return true
	})
	h.queue.add(queuedRecord{h.Handler, record.Clone(), bytes})
	return nil
}

func (h queueHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return queueHandler{h.Handler.WithAttrs(attrs), h.queue}
}

func (h queueHandler) WithGroup(name string) slog.Handler {
	return queueHandler{h.Handler.WithGroup(name), h.queue}
}

func (q *logQueue) logger() *slog.Logger {
	return slog.New(queueHandler{q.target.Handler(), q})
}

// flush waits briefly until the queued records are handled, because the program may be about to exit.
func (q *logQueue) flush() {
	q.mu.Lock()
	done := q.done
	q.mu.Unlock()
	if done != nil {
		select {
		case <-done:
		case <-time.After(maxLogFlushTime):
		}
	}
}

func (q *logQueue) add(record queuedRecord) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.dropped > 0 || q.bytes > maxQueuedLogBytes {
		q.dropped++
		return
	}
	q.records = append(q.records, record)
	q.bytes += record.bytes
	if q.done == nil {
		q.done = make(chan struct{})
		go q.write()
	}
}

func (q *logQueue) write() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.records) > 0 || q.dropped > 0 {
		if len(q.records) == 0 {
			dropped := q.dropped
			q.dropped = 0
			q.mu.Unlock()
			q.target.Warn("dropped log messages because logging was too slow", "count", dropped)
		} else {
			next := q.records[0]
			q.records, q.bytes = q.records[1:], q.bytes-next.bytes
			q.mu.Unlock()
			_ = next.handler.Handle(context.Background(), next.record) // slog.Logger ignores the error too
		}
		q.mu.Lock()
	}
	close(q.done)
	q.records, q.done = nil, nil
}
