package registry

import (
	"cmp"
	"net/http"
	"net/url"
	"strings"
)

// relocate points a redirect to the instance at the service, because a client drops its credentials if the host changes.
// The new location is relative, so that it is also valid for the clients of a reverse proxy.
func relocate(header http.Header, instance, service *url.URL) {
	location, err := url.Parse(header.Get("Location"))
	if err != nil || location.User != nil || location.Host == "" && !strings.HasPrefix(location.Path, "/") {
		return
	}
	relative := location.Host == ""
	location = instance.ResolveReference(location)
	path, inside := strings.CutPrefix(location.EscapedPath(), instance.EscapedPath())
	if origin(location) != origin(instance) || !inside || path != "" && path[0] != '/' {
		if relative { // a request to the service would get the instance's path again
			header.Set("Location", location.String())
		}
		return
	}
	if strings.HasPrefix(path, "//") { // would be read as a host
		path = service.Scheme + "://" + service.Host + path
	}
	rest := url.URL{RawQuery: location.RawQuery, Fragment: location.Fragment, RawFragment: location.RawFragment}
	header.Set("Location", cmp.Or(path, "/")+rest.String())
}

func origin(u *url.URL) [3]string {
	defaultPort := "80"
	if u.Scheme == "https" {
		defaultPort = "443"
	}
	return [3]string{u.Scheme, strings.ToLower(u.Hostname()), cmp.Or(u.Port(), defaultPort)}
}

// withoutServiceCredentials removes the credentials that a client has copied from a request for the service. net/http
// sends them on to subdomains, but example.shop has nothing to do with the service "shop".
func withoutServiceCredentials(req *http.Request, service string) *http.Request {
	first := req
	for first.Response != nil && first.Response.Request != nil {
		first = first.Response.Request
	}
	name := first.URL.Hostname()
	if !strings.EqualFold(name, service) || !strings.HasSuffix(strings.ToLower(req.URL.Hostname()), "."+strings.ToLower(name)) {
		return req
	}
	req = req.Clone(req.Context())
	for _, header := range []string{"Authorization", "Proxy-Authorization", "Cookie", "Cookie2"} {
		if first.Header.Get(header) != "" {
			req.Header.Del(header)
		}
	}
	return req
}
