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
)

const maxAttempts = 3

// Transport returns a RoundTripper that sends requests for the host SERVICE, as in http://payments/charge, to a chosen
// instance, and reports the results. Other requests pass unchanged. A nil base means [http.DefaultTransport] with a
// connect timeout of two seconds, which leaves time to fail over from a dead host.
//
// A request waits up to ten seconds for the first snapshot. If no connection was made, up to two other instances are
// tried, provided that the body is unread or the request has GetBody. This includes the requests of a reverse proxy.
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
	body := req.Body
	for tried := []string{choice.ID}; ; tried = append(tried, choice.ID) {
		attempt := newAttempt(req, body)
		resp, err := t.send(attempt, choice)
		var network *net.OpError
		repeat := errors.As(err, &network) && network.Op == "dial" && len(tried) < maxAttempts && req.Context().Err() == nil
		if repeat {
			choice, repeat = t.view.balancer.choose(tried)
		}
		if !attempt.body.finish(repeat) {
			return resp, err
		}
		if req.GetBody != nil {
			if body, err = req.GetBody(); err != nil {
				return nil, err
			}
		}
	}
}

func (t *balancedTransport) send(attempt *attempt, choice Choice) (*http.Response, error) {
	req := attempt.request
	if err := req.Context().Err(); err != nil {
		return abort(req, err)
	}
	target, err := url.Parse(strings.TrimSuffix(choice.URI, "/") + req.URL.RequestURI())
	if err != nil {
		if _, invalid := url.Parse(choice.URI); invalid != nil {
			choice.Failed()
		}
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
	} else if err == nil || attempt.instanceFailed(err, &t.view.cancellations) {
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
