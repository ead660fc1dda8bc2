package registry

import (
	"net"
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestOnlyALocationOfTheInstanceIsRewritten(t *testing.T) {
	instance, service := &url.URL{Scheme: "https", Host: "a:443", Path: "/v1"}, &url.URL{Scheme: "http", Host: "orders"}
	rewritten := map[string]string{
		"https://A/v1/b%2Fc?d#e": "/b%2Fc?d#e", "//a:443/v1": "/", "/v1/b": "/b", "https://a/v1//b": "http://orders//b",
		"/v10?b": "https://a:443/v10?b",
	}
	for _, other := range []string{"b", "?b", "http://a:443/v1/", "https://a:4430/v1/", "https://a@b/v1/", "https://a/v1/../b", "://"} {
		rewritten[other] = other
	}
	for location, expected := range rewritten {
		header := http.Header{"Location": {location}}
		relocate(header, instance, service)
		expect(t, header.Get("Location"), expected)
	}
}

func TestCredentialsFollowOnlyARedirectToTheInstance(t *testing.T) {
	for location, expected := range map[string]string{"http://a/target": "secret", "http://b/target": "", "http://b.orders/target": ""} {
		base := roundTripFunc(func(req *http.Request) (*http.Response, error) {
			if req.URL.Path == "/target" {
				return &http.Response{StatusCode: 200, Header: req.Header, Body: http.NoBody, Request: req}, nil
			}
			return &http.Response{StatusCode: 307, Header: http.Header{"Location": {location}}, Body: http.NoBody, Request: req}, nil
		})
		req, _ := http.NewRequest("GET", "http://orders/", nil)
		req.Header = http.Header{"Authorization": {"secret"}, "Cookie": {"secret"}}
		resp, err := (&http.Client{Transport: viewOf("http://a").Transport(base)}).Do(req)
		expect(t, err, nil)
		expect(t, location+resp.Header.Get("Authorization")+resp.Header.Get("Cookie"), location+expected+expected)
	}
}

func TestAPostIsNotRepeatedIfTheBaseTransportHasSentIt(t *testing.T) {
	live, attempts := start(t, echo).URL, 0
	base := roundTripFunc(func(req *http.Request) (*http.Response, error) {
		attempts++
		text(http.DefaultTransport.RoundTrip(req))
		return nil, &net.OpError{Op: "dial", Err: net.ErrClosed} // as if it had followed a redirect
	})
	req, _ := http.NewRequest("POST", "http://orders/", strings.NewReader("body"))
	expect(t, text(viewOf(live, live+"/").Transport(base).RoundTrip(req)), "failed")
	expect(t, attempts, 1)
}
