package registry

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
)

const maxAttempts = 3

// Transport returns a RoundTripper that sends requests for the host SERVICE, as in http://payments/charge, to a chosen
// instance, and reports the results. The host has no namespace, and other requests pass unchanged. A nil base means
// [http.DefaultTransport] with a connect timeout of two seconds, which leaves time to fail over from a dead host.
//
// A request waits up to ten seconds for the first snapshot. If no connection was made, up to two other instances are
// tried, provided that the body is unread or the request has GetBody. This includes the requests of a reverse proxy.
//
// A redirect to the instance itself continues with the service. The result of a call is reported when its body has been
// read or closed.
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
		return t.base.RoundTrip(withoutServiceCredentials(req, t.view.service))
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
		resp, err := t.send(req, attempt, choice)
		repeat := attempt.mayRepeat(err, t.base) && len(tried) < maxAttempts && req.Context().Err() == nil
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

// CloseIdleConnections lets [http.Client.CloseIdleConnections] reach the base transport.
func (t *balancedTransport) CloseIdleConnections() {
	if base, ok := t.base.(interface{ CloseIdleConnections() }); ok {
		base.CloseIdleConnections()
	}
}

func (t *balancedTransport) send(original *http.Request, attempt *attempt, choice Choice) (*http.Response, error) {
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
	if err != nil {
		if attempt.instanceFailed(err, &t.view.cancellations) {
			choice.Failed()
		}
		return resp, err
	}
	if resp.StatusCode/100 == 3 && resp.Header.Get("Location") != "" {
		resp.Request = original // the location is relative to it
		if instance, err := url.Parse(strings.TrimSuffix(choice.URI, "/")); err == nil {
			instance.Scheme = target.Scheme
			relocate(resp.Header, instance, original.URL)
		}
	}
	t.report(resp, attempt, choice)
	return resp, nil
}

func (t *balancedTransport) report(resp *http.Response, attempt *attempt, choice Choice) {
	switch {
	case resp.StatusCode >= http.StatusBadGateway && resp.StatusCode <= http.StatusGatewayTimeout:
		choice.Failed()
	case expectsBody(resp):
		resp.Body = &download{
			source: resp.Body, attempt: attempt, choice: choice, cancellations: &t.view.cancellations, unbounded: resp.ContentLength < 0,
		}
	default:
		choice.Succeeded()
	}
}

// abort closes the body of a request that is not sent, as a RoundTripper must.
func abort(req *http.Request, err error) (*http.Response, error) {
	if req.Body != nil {
		req.Body.Close()
	}
	return nil, err
}
