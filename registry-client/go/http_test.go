package registry

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"time"
)

// viewOf returns a view of the service "orders" whose first choice is the first URI.
func viewOf(uris ...string) *View {
	v := &View{service: "orders", synced: true, live: true, updated: time.Now()}
	for i, uri := range uris {
		v.balancer.instances = append(v.balancer.instances, &Instance{ID: fmt.Sprint(i), URI: uri, Healthy: true, Weight: 1, LeaseID: uint64(i)})
	}
	for choice, _ := v.Choose(); choice.URI != uris[len(uris)-1]; choice, _ = v.Choose() {
	}
	return v
}

func start(t *testing.T, handler http.HandlerFunc) *httptest.Server {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server
}

func deadURI() string {
	server := httptest.NewServer(nil)
	server.Close()
	return server.URL
}

func echo(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	fmt.Fprint(w, string(body), r.Trailer.Get("Checksum"))
}

func expect[T comparable](t *testing.T, actual, expected T) {
	t.Helper()
	if actual != expected {
		t.Fatalf("expected %v, but got %v", expected, actual)
	}
}

func text(resp *http.Response, err error) string {
	if err != nil {
		return "failed"
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return string(body)
}

type countingBody struct {
	io.Reader
	closes atomic.Int32
}

func (b *countingBody) Close() error { b.closes.Add(1); return nil }

type roundTripFunc func(*http.Request) (*http.Response, error)

func (f roundTripFunc) RoundTrip(req *http.Request) (*http.Response, error) { return f(req) }

type readFunc func([]byte) (int, error)

func (f readFunc) Read(p []byte) (int, error) { return f(p) }

func TestAReverseProxyFailsOverWithTheWholeBody(t *testing.T) {
	live := start(t, echo).URL
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "orders"})
	front := start(t, proxy.ServeHTTP)
	proxy.Transport = viewOf(deadURI(), live).Transport(nil)
	body := strings.Repeat("x", 100_000)
	expect(t, text(http.Post(front.URL, "", strings.NewReader(body))) == body, true)
}

func TestTrailersArriveAfterAFailover(t *testing.T) {
	live, trailer := start(t, echo).URL, http.Header{"Checksum": nil}
	sign := readFunc(func([]byte) (int, error) { trailer.Set("Checksum", "-signed"); return 0, io.EOF })
	req, _ := http.NewRequest("POST", "http://orders/", io.MultiReader(strings.NewReader("body"), sign))
	req.Trailer = trailer
	expect(t, text(viewOf(deadURI(), live).Transport(nil).RoundTrip(req)), "body-signed")
}

func TestABodyThatWasReadIsNotSentAgain(t *testing.T) {
	attempts, body := 0, &countingBody{Reader: strings.NewReader("body")}
	base := roundTripFunc(func(req *http.Request) (*http.Response, error) {
		attempts++
		req.Body.Read(make([]byte, 1))
		return abort(req, &net.OpError{Op: "dial", Err: errors.New("refused")})
	})
	req, _ := http.NewRequest("POST", "http://orders/", body)
	expect(t, text(viewOf("http://a", "http://b").Transport(base).RoundTrip(req)), "failed")
	expect(t, attempts, 1)
	expect(t, body.closes.Load(), 1)
}

func TestAnUnreadBodyIsClosedOnceAfterTheLastAttempt(t *testing.T) {
	body := &countingBody{Reader: strings.NewReader("body")}
	req, _ := http.NewRequest("POST", "http://orders/", body)
	expect(t, text(viewOf(deadURI(), deadURI()).Transport(nil).RoundTrip(req)), "failed")
	expect(t, body.closes.Load(), 1)
}

func TestOutcomes(t *testing.T) {
	send := func(client *http.Client, ctx context.Context, body io.Reader, change func(*http.Request)) {
		req, _ := http.NewRequestWithContext(ctx, "POST", "http://orders/", body)
		if change != nil {
			change(req)
		}
		text(client.Do(req))
	}
	const counted, ignored = 2, 1 // the failures afterwards, given one before
	for name, each := range map[string]struct {
		failures int
		call     func(*http.Client)
	}{
		"the client's timeout": {counted, func(c *http.Client) {
			c.Timeout = time.Second
			send(c, context.Background(), nil, nil)
		}},
		"a timer that cancels": {counted, func(c *http.Client) {
			ctx, cancel := context.WithCancel(context.Background())
			time.AfterFunc(time.Second, cancel)
			send(c, ctx, nil, nil)
		}},
		"a deadline that had passed": {ignored, func(c *http.Client) {
			ctx, cancel := context.WithTimeout(context.Background(), 0)
			defer cancel()
			send(c, ctx, nil, nil)
		}},
		"an invalid header": {ignored, func(c *http.Client) {
			send(c, context.Background(), nil, func(r *http.Request) { r.Header.Set("Note", "two\nlines") })
		}},
		"an invalid query": {ignored, func(c *http.Client) {
			send(c, context.Background(), nil, func(r *http.Request) { r.URL.RawQuery = "\n" })
		}},
		"a body above its limit": {ignored, func(c *http.Client) {
			send(c, context.Background(), http.MaxBytesReader(nil, io.NopCloser(strings.NewReader("body")), 1), nil)
		}},
		"a body from a broken connection": {ignored, func(c *http.Client) {
			send(c, context.Background(), iotest.ErrReader(&net.OpError{Op: "read", Err: io.ErrUnexpectedEOF}), nil)
		}},
		"a body below its declared length": {ignored, func(c *http.Client) {
			send(c, context.Background(), strings.NewReader("body"), func(r *http.Request) { r.ContentLength = 5 })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			view := viewOf(start(t, func(_ http.ResponseWriter, r *http.Request) {
				if _, err := io.ReadAll(r.Body); err == nil {
					<-r.Context().Done()
				}
			}).URL)
			choice, _ := view.Choose()
			choice.Failed()
			each.call(&http.Client{Transport: view.Transport(nil)})
			expect(t, view.balancer.histories[0].failures, each.failures)
		})
	}
}

func TestTheBodyDecidesTheOutcome(t *testing.T) {
	for length, failures := range map[string]int{"4": 0, "5": 2} {
		view := viewOf(start(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", length)
			fmt.Fprint(w, "body")
		}).URL)
		choice, _ := view.Choose()
		choice.Failed()
		text((&http.Client{Transport: view.Transport(nil)}).Get("http://orders/"))
		expect(t, view.balancer.histories[0].failures, failures)
	}
}

func TestAnUpgradedConnectionIsWritable(t *testing.T) {
	view := viewOf(start(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Connection", "Upgrade")
		w.Header().Set("Upgrade", "websocket")
		w.WriteHeader(http.StatusSwitchingProtocols)
	}).URL)
	resp, err := (&http.Client{Transport: view.Transport(nil)}).Get("http://orders/")
	expect(t, err, nil)
	defer resp.Body.Close()
	_, writable := resp.Body.(io.Writer)
	expect(t, writable, true)
}

func TestAnEarlyCancellationIsNotCounted(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	a := newAttempt(httptest.NewRequest("GET", "/", nil).WithContext(ctx), nil)
	a.contacted.Store(true)
	a.started = time.Now().Add(time.Hour)
	expect(t, a.instanceFailed(ctx.Err(), &cancellations{}), false)
}

func TestABurstOfCancellationsCountsOnce(t *testing.T) {
	var cancelled cancellations
	started := time.Now()
	now := started.Add(time.Second)
	expect(t, cancelled.count(started, now), true)
	expect(t, cancelled.count(started, now.Add(minCancelledTime-1)), false)
	expect(t, cancelled.count(started, now.Add(minCancelledTime)), true)
}

func TestTheTimeoutOfAnotherCallIsACancellation(t *testing.T) {
	ctx, cancel := context.WithCancelCause(context.Background())
	view := viewOf("http://a")
	view.cancellations.lastCounted = time.Now().Add(time.Hour)
	base := roundTripFunc(func(*http.Request) (*http.Response, error) {
		cancel(context.DeadlineExceeded)
		return nil, context.Cause(ctx)
	})
	req, _ := http.NewRequestWithContext(ctx, "GET", "http://orders/", nil)
	expect(t, text(view.Transport(base).RoundTrip(req)), "failed")
	expect(t, view.balancer.histories[0].failures, 0)
}

func TestAHeaderOfTheBaseTransportArrivesOnce(t *testing.T) {
	live := start(t, func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Header["Note"]) }).URL
	base := roundTripFunc(func(req *http.Request) (*http.Response, error) {
		req.Header.Add("Note", "added")
		return http.DefaultTransport.RoundTrip(req)
	})
	req, _ := http.NewRequest("GET", "http://orders/", nil)
	expect(t, text(viewOf(deadURI(), live).Transport(base).RoundTrip(req)), "[added]")
	expect(t, len(req.Header), 0)
}

func TestWaitingForAFullPoolIsNotCounted(t *testing.T) {
	view := viewOf(start(t, func(w http.ResponseWriter, r *http.Request) {
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	}).URL)
	client := &http.Client{Transport: view.Transport(&http.Transport{MaxConnsPerHost: 1})}
	held, err := client.Get("http://orders/")
	expect(t, err, nil)
	defer held.Body.Close()
	client.Timeout = 10 * time.Millisecond
	expect(t, text(client.Get("http://orders/")), "failed")
	expect(t, view.balancer.histories[0].failures, 0)
}

func TestAViewIsStaleByTheClock(t *testing.T) {
	view := viewOf("http://a")
	stale, _ := view.Stale()
	expect(t, stale, false)
	view.updated = view.updated.Add(-maxSilence - time.Second)
	stale, _ = view.Stale()
	expect(t, stale, true)
}
