package registry

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

// download is the body of a response. It reports the outcome of the call, because an instance may hang after its headers.
// Close may be called during a Read.
type download struct {
	source        io.ReadCloser
	attempt       *attempt
	choice        Choice
	cancellations *cancellations
	unbounded     bool // it has no declared length and may be endless, so its first bytes are a success
	reported      atomic.Bool
}

// expectsBody reports whether a response is incomplete without a body. An event stream may be silent from its start.
func expectsBody(resp *http.Response) bool {
	return resp.Body != nil && resp.Body != http.NoBody && resp.ContentLength != 0 &&
		resp.StatusCode != http.StatusSwitchingProtocols &&
		!strings.HasPrefix(strings.ToLower(resp.Header.Get("Content-Type")), "text/event-stream")
}

func (d *download) Read(p []byte) (int, error) {
	if d.reported.Load() {
		return d.source.Read(p)
	}
	ctx, started := d.attempt.request.Context(), time.Now()
	late := ctx.Err() != nil // the caller was not waiting for the instance when the call ended
	n, err := d.source.Read(p)
	if err == io.EOF || n > 0 && d.unbounded {
		d.succeeded()
	} else if err != nil && !d.reported.Swap(true) && !late && !d.attempt.waitsForCaller() {
		if !errors.Is(ctx.Err(), context.Canceled) || d.cancellations.count(started, time.Now()) {
			d.choice.Failed()
		}
	}
	return n, err
}

func (d *download) Close() error {
	d.succeeded()
	return d.source.Close()
}

func (d *download) succeeded() {
	if !d.reported.Swap(true) {
		d.choice.Succeeded()
	}
}
