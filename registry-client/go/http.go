package registry

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
)

const (
	maxAttempts     = 3
	maxShutdownTime = 30 * time.Second
)

// Serve listens on server.Addr, and keeps the instance registered. It uses TLS if server.TLSConfig is set.
//
// When ctx ends, it drains the instance, waits up to 30 seconds for open requests, deregisters, and returns nil. It stops
// with an error if the server fails, or if spec is invalid.
func (c *Client) Serve(ctx context.Context, server *http.Server, spec Spec) error {
	address, serve := cmp.Or(server.Addr, ":http"), server.Serve
	if server.TLSConfig != nil {
		address, serve = cmp.Or(server.Addr, ":https"), func(l net.Listener) error { return server.ServeTLS(l, "", "") }
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	defer listener.Close()
	registration, err := c.Register(spec)
	if err != nil {
		return err
	}
	failed := make(chan error, 1)
	go func() { failed <- serve(listener) }()
	select {
	case <-ctx.Done():
	case err = <-failed:
	case <-registration.finished:
		_, _, err = registration.State()
	}
	ctx = context.WithoutCancel(ctx)
	registration.Drain(ctx)
	shutdown, cancel := context.WithTimeout(ctx, maxShutdownTime)
	defer cancel()
	err = errors.Join(err, server.Shutdown(shutdown), server.Close())
	if closeErr := registration.Close(ctx); closeErr != nil {
		registration.retry.logger.Warn("the deregistration failed", "error", closeErr)
	}
	registration.retry.client.logs.flush()
	return err
}

// Transport returns a RoundTripper that sends requests for the host SERVICE, as in http://payments/charge, to a chosen
// instance, and reports the results. Other requests pass unchanged. A nil base means [http.DefaultTransport] with a
// connect timeout of two seconds, which leaves time to fail over from a dead host.
//
// A request waits up to ten seconds for the first snapshot. If no connection was made, up to two other instances are
// tried, unless the request has a body without GetBody.
func (v *View) Transport(base http.RoundTripper) http.RoundTripper {
	if base == nil {
		base = defaultTransport()
	}
	return &balancedTransport{v, base}
}

var defaultTransport = sync.OnceValue(func() http.RoundTripper {
	transport, ok := http.DefaultTransport.(*http.Transport)
	if !ok {
		return http.DefaultTransport // replaced by the application
	}
	transport = transport.Clone()
	transport.DialContext = (&net.Dialer{Timeout: minTimeout}).DialContext
	return transport
})

type balancedTransport struct {
	view *View
	base http.RoundTripper
}

func (t *balancedTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	if !strings.EqualFold(req.URL.Hostname(), t.view.service) {
		return t.base.RoundTrip(req)
	}
	ctx, cancel := context.WithTimeout(req.Context(), maxLookupTime)
	defer cancel()
	waitErr := t.view.Wait(ctx)
	choice, err := t.view.Choose()
	if err != nil {
		return abort(req, cmp.Or(waitErr, err))
	}
	repeatable := req.Body == nil || req.Body == http.NoBody || req.GetBody != nil
	attempt := req.Clone(req.Context())
	for tried := []string{choice.ID}; ; tried = append(tried, choice.ID) {
		resp, err := t.send(attempt, choice)
		var network *net.OpError
		notSent := errors.As(err, &network) && network.Op == "dial"
		if !notSent || !repeatable || len(tried) == maxAttempts || req.Context().Err() != nil {
			return resp, err
		}
		var ok bool
		if choice, ok = t.view.balancer.choose(tried); !ok {
			return nil, err
		}
		if attempt = req.Clone(req.Context()); req.GetBody != nil {
			if attempt.Body, err = req.GetBody(); err != nil {
				return nil, err
			}
		}
	}
}

func (t *balancedTransport) send(req *http.Request, choice Choice) (*http.Response, error) {
	target, err := url.Parse(strings.TrimSuffix(choice.URI, "/") + req.URL.RequestURI())
	if err != nil {
		choice.Failed()
		return abort(req, err)
	}
	if target.Scheme != "https" {
		target.Scheme = req.URL.Scheme // never downgrades an https request
	}
	if req.Host == req.URL.Host {
		req.Host = target.Host
	}
	req.URL = target
	resp, err := t.base.RoundTrip(req)
	if err == nil && (resp.StatusCode < http.StatusBadGateway || resp.StatusCode > http.StatusGatewayTimeout) {
		choice.Succeeded()
	} else if !errors.Is(req.Context().Err(), context.Canceled) {
		choice.Failed()
	}
	return resp, err
}

// abort closes the body of a request that is not sent, as a RoundTripper must.
func abort(req *http.Request, err error) (*http.Response, error) {
	if req.Body != nil {
		req.Body.Close()
	}
	return nil, err
}
