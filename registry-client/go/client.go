// Package registry provides registration, discovery and client-side load balancing for the service registry.
//
// Create one [Client] with [New]. [Client.Serve] keeps an HTTP server registered, and [View.Transport] balances requests
// over the instances of a service. All types are safe for concurrent use.
package registry

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	localCluster  = "http://127.0.0.1:7501,http://127.0.0.1:7502,http://127.0.0.1:7503"
	maxLookupTime = 10 * time.Second
)

// Config configures a client. Empty fields default to the named environment variables. Files are reloaded if they change.
type Config struct {
	URLs      []string     // the HTTP URLs of the nodes; REGISTRY_URLS, then the local cluster
	Namespace string       // REGISTRY_NAMESPACE, then "default"
	Token     string       // REGISTRY_TOKEN
	TokenFile string       // REGISTRY_TOKEN_FILE
	CAFile    string       // REGISTRY_CA, then the system's CAs
	CertFile  string       // the client certificate for mTLS; REGISTRY_CERT
	KeyFile   string       // REGISTRY_KEY, then CertFile
	Logger    *slog.Logger // called in the background; default: slog.Default()

	// ReportedService names this client in the lists of consumers; REGISTRY_REPORTED_SERVICE, then the first service
	// that it registers.
	ReportedService string
}

// Query selects the instances of a service.
type Query struct {
	Service  string // SERVICE or NAMESPACE/SERVICE
	Selector string // such as "version=2"
	Zone     string // the zone that the choices of a view prefer

	// PassingOnly selects only the instances whose status is StatusUp, even if that leaves none.
	PassingOnly bool
}

// Client is a client of the registry. A service is in its namespace, unless it is named as NAMESPACE/SERVICE.
type Client struct {
	namespace string
	members   *members
	service   atomic.Pointer[string] // the reported service; nil until it is known
	outage    outage
	token     func() string
	transport *http.Transport
	logs      *logQueue
	ctx       context.Context // ends after Close
	cancel    context.CancelFunc

	mu            sync.Mutex
	registrations map[*Registration]bool // nil after Close
}

// New validates the configuration and reads its files. It does not contact a node.
func New(config Config) (*Client, error) {
	env := func(name string) string { return strings.TrimSpace(os.Getenv("REGISTRY_" + name)) }
	if config.Token == "" {
		config.Token, config.TokenFile = env("TOKEN"), cmp.Or(config.TokenFile, env("TOKEN_FILE"))
	}
	config.CAFile, config.CertFile = cmp.Or(config.CAFile, env("CA")), cmp.Or(config.CertFile, env("CERT"))
	config.KeyFile = cmp.Or(config.KeyFile, env("KEY"), config.CertFile)
	logs := &logQueue{target: cmp.Or(config.Logger, slog.Default())}
	namespace, logger := cmp.Or(config.Namespace, env("NAMESPACE")), logs.logger()
	if _, set := os.LookupEnv("REGISTRY_NAMESPACE"); !set { // a blank variable was meant to name another namespace
		namespace = cmp.Or(namespace, "default")
	}
	nodes, nodesErr := config.parseNodes(cmp.Or(strings.Join(config.URLs, ","), env("URLS"), localCluster))
	token, tokenErr := reloading(logger, config.loadToken, config.TokenFile)
	tlsConfig, tlsErr := reloading(logger, config.loadTLS, config.CAFile, config.CertFile, config.KeyFile)
	service := cmp.Or(config.ReportedService, env("REPORTED_SERVICE"))
	serviceErr := checkName("ReportedService", service, 0, 255)
	if err := errors.Join(checkName("Namespace", namespace, 1, 255), nodesErr, tokenErr, tlsErr, serviceErr); err != nil {
		return nil, err
	}
	c := &Client{namespace: namespace, token: token, logs: logs, registrations: map[*Registration]bool{}}
	c.adoptService(service)
	c.transport = &http.Transport{
		DialContext: func(ctx context.Context, _, node string) (net.Conn, error) {
			return dial(ctx, node, nil)
		},
		DialTLSContext: func(ctx context.Context, _, node string) (net.Conn, error) {
			return dial(ctx, node, tlsConfig())
		},
		DisableCompression: true,
		IdleConnTimeout:    90 * time.Second,
	}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.members = newMembers(c, nodes, config.allows)
	return c, nil
}

// Lookup returns the instances that should get traffic. It needs a quorum, unlike a view, and fails after ten seconds.
func (c *Client) Lookup(ctx context.Context, query Query) ([]*Instance, error) {
	if err := cmp.Or(c.checkQuery(query), check(query.Zone == "", "Zone", query.Zone, "none in a lookup")); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, maxLookupTime)
	defer cancel()
	retry := c.newRetry("lookup", query.Service)
	for {
		result, err := retry.request(ctx, "GET", c.path(query.Service)+"?selector="+url.QueryEscape(query.Selector), nil)
		if err == nil {
			retry.succeeded()
			instances := make([]*Instance, len(result.Instances))
			for i := range instances {
				instances[i] = result.Instances[i].decode(result.Header.RegistryTime)
			}
			if query.PassingOnly {
				return filter(instances, isPassing), nil
			}
			return trafficRule(instances), nil
		}
		if !err.Transient() {
			return nil, err
		}
		if sleep(ctx, retry.failed(err)); ctx.Err() != nil {
			return nil, errors.Join(err, ctx.Err())
		}
	}
}

// Close drains and deregisters all instances, and then closes all views. It reports a panic as [Registration.Close] does.
func (c *Client) Close() (err error) {
	c.mu.Lock()
	registrations := c.registrations
	c.registrations = nil
	c.mu.Unlock()
	if registrations == nil {
		<-c.ctx.Done() // another call is closing the client
		return nil
	}
	results, crash := make(chan error), panicReason()
	for registration := range registrations {
		go func() { results <- registration.close(c.ctx, crash) }()
	}
	for range registrations {
		err = errors.Join(err, <-results)
	}
	c.cancel()
	c.transport.CloseIdleConnections()
	c.logs.flush()
	return err
}

// adoptService sets the reported service, unless it is already known.
func (c *Client) adoptService(name string) {
	if name != "" {
		c.service.CompareAndSwap(nil, &name)
	}
}

func (c *Client) checkQuery(query Query) error {
	if c.ctx.Err() != nil {
		return ErrClosed
	}
	return errors.Join(checkService(query.Service), checkName("Zone", query.Zone, 0, 64))
}

func (c *Client) path(service string) string {
	namespace, name := splitService(service, c.namespace)
	return "/v1/namespaces/" + segment(namespace) + "/services/" + segment(name) + "/instances"
}

func segment(name string) string {
	if name == "." || name == ".." {
		return name + "%20" // otherwise a relative path; nodes ignore the space
	}
	return url.QueryEscape(name)
}

func (c Config) parseNodes(urls string) (nodes []*node, err error) {
	const expected = "the HTTP URLs of the nodes, such as https://registry-1:7501"
	for text := range strings.FieldsSeq(strings.ReplaceAll(urls, ",", " ")) {
		u, err := parseURL("URLs", text)
		if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.User != nil || u.RawQuery != "" {
			return nil, check(false, "URLs", text, expected)
		}
		if !c.allows(u) {
			return nil, check(false, "URLs", text, "https with a token, CA or key")
		}
		nodes = append(nodes, &node{url: strings.TrimRight(text, "/"), parsed: u})
	}
	return nodes, check(len(nodes) > 0, "URLs", urls, expected)
}

// allows reports whether the credentials may be sent to a URL.
func (c Config) allows(u *url.URL) bool {
	loopback := u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()
	return u.Scheme == "https" || c.CAFile+c.CertFile == "" && (c.Token+c.TokenFile == "" || loopback)
}
