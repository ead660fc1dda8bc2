package registry

import (
	"cmp"
	"context"
	"math/rand/v2"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	pollInterval         = 30 * time.Second // up to twice that; long enough that ten thousand clients put little load on the cluster
	indirectPollInterval = 5 * time.Minute  // behind a load balancer or replicas, where a poll rarely changes anything
	maxPollDelay         = 10 * time.Second // before the first poll and after a failure, so that a node's clients do not poll at once
	acceptOlderAfter     = 5 * time.Minute  // in case the cluster was rolled back
	maxMembers           = 64
)

// node is a URL of the registry.
type node struct {
	url    string
	parsed *url.URL
	order  addressOrder
}

type wireMember struct {
	NodeID      string `json:"node_id"`
	HTTPAddress string `json:"http_address"`
}

// members has the nodes that a client uses. A goroutine polls the member list, from the first response of any node on.
//
// A client learns members only if it was given the address of one. Otherwise its URLs are those of load balancers or
// replicas, and it stays with them.
type members struct {
	client     *Client
	configured []*node
	allowed    func(*url.URL) bool
	start      sync.Once
	failures   chan struct{}

	mu        sync.Mutex
	nodes     []*node // replaced, never modified
	preferred *node

	// Only the goroutine uses the remaining fields.
	direct   bool
	newest   *wireHeader
	newestAt time.Time
}

func newMembers(client *Client, configured []*node, allowed func(*url.URL) bool) *members {
	shuffle(configured)
	return &members{client: client, configured: configured, nodes: configured, allowed: allowed, failures: make(chan struct{}, 1)}
}

func (m *members) inUse() []*node {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.nodes
}

// next returns the node after one that has failed, or the preferred one for nil.
func (m *members) next(failed *node) *node {
	m.mu.Lock()
	defer m.mu.Unlock()
	if failed != nil {
		return m.nodes[(slices.Index(m.nodes, failed)+1)%len(m.nodes)]
	}
	return m.nodes[max(0, slices.Index(m.nodes, m.preferred))]
}

func (m *members) prefer(n *node) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.preferred = n
}

func (m *members) onResponse() { m.start.Do(func() { go m.run(m.client.ctx) }) }

func (m *members) onFailure() {
	select {
	case m.failures <- struct{}{}:
	default:
	}
}

func (m *members) run(ctx context.Context) {
	for sleep(ctx, jitter(maxPollDelay, 0.1, 1)); ctx.Err() == nil; {
		polledAt := time.Now()
		m.poll(ctx)
		interval, failures := pollInterval, m.failures
		if !m.direct && m.newest != nil {
			interval, failures = indirectPollInterval, nil
		}
		select {
		case <-failures:
			sleep(ctx, max(jitter(maxPollDelay, 0.1, 1), maxPollDelay-time.Since(polledAt)))
		case <-time.After(jitter(interval, 1, 2)):
		case <-ctx.Done():
		}
	}
}

func (m *members) poll(ctx context.Context) {
	// The configured nodes that are out of use come last, in case the cluster has returned to them.
	candidates := slices.Concat([]*node{m.next(nil)}, m.inUse(), m.configured)
	for i, each := range candidates {
		if slices.Index(candidates, each) < i {
			continue
		}
		if listed, ok := m.request(ctx, each); ok && !m.isOutdated(listed.Header) {
			m.newest, m.newestAt = listed.Header, time.Now()
			m.mu.Lock()
			if !slices.Contains(m.nodes, each) {
				m.nodes = slices.Concat(m.nodes, []*node{each})
			}
			m.mu.Unlock()
			m.apply(ctx, listed, each.parsed.Scheme)
			return
		}
	}
}

func (m *members) request(ctx context.Context, n *node) (response, bool) {
	retry := m.client.newRetry("members", n.url)
	retry.onlyNode = n
	listed, err := retry.request(ctx, "GET", "/v1/members?without_status=true", nil)
	return listed, err == nil
}

// isOutdated recognizes a removed or partitioned node, which keeps reporting its last list.
func (m *members) isOutdated(header *wireHeader) bool {
	return time.Since(m.newestAt) < acceptOlderAfter && header.cluster() == m.newest.cluster() && header.LogIndex < m.newest.LogIndex
}

func (m *members) apply(ctx context.Context, listed response, scheme string) {
	current, ids := m.inUse(), map[*node]string{}
	known := slices.Concat(current, m.configured)
	var advertised []*node // a read replica lists none
	for _, member := range listed.Members[:min(len(listed.Members), maxMembers)] {
		if u, err := parseURL("http_address", scheme+"://"+member.HTTPAddress); err == nil {
			n := &node{url: u.String(), parsed: u}
			if i := slices.IndexFunc(known, func(each *node) bool { return each.url == n.url }); i >= 0 {
				n = known[i]
			}
			advertised, ids[n] = append(advertised, n), member.NodeID
		}
	}
	if urlsOf(advertised) == urlsOf(current) {
		m.direct = true
		return
	}
	addresses := map[*node][]string{}
	for _, each := range slices.Concat(m.configured, advertised) {
		addresses[each] = resolve(ctx, each.parsed)
	}
	isAmong := func(n *node, others []*node) bool {
		return slices.ContainsFunc(others, func(other *node) bool {
			return slices.ContainsFunc(addresses[other], func(each string) bool { return slices.Contains(addresses[n], each) })
		})
	}
	responds := func(n *node) bool {
		found, ok := m.request(ctx, n)
		return ok && found.Header.cluster() == listed.Header.cluster() && cmp.Or(ids[n], found.Header.NodeID) == found.Header.NodeID
	}
	m.direct = m.direct || slices.ContainsFunc(m.configured, func(n *node) bool { return isAmong(n, advertised) })
	if !m.direct || len(advertised) == 0 {
		return
	}
	// A timeout at the address of a former member would use up the time in which a lease must be renewed.
	usable := filter(m.configured, func(n *node) bool { return isAmong(n, advertised) || responds(n) })
	// A member may advertise an address that leads elsewhere from here, or nowhere.
	usable = append(usable, filter(advertised, func(n *node) bool {
		return !isAmong(n, usable) && m.allowed(n.parsed) && (slices.Contains(current, n) || responds(n))
	})...)
	if len(usable) > 0 && urlsOf(usable) != urlsOf(current) && ctx.Err() == nil {
		shuffle(usable)
		m.mu.Lock()
		m.nodes = usable
		m.mu.Unlock()
		m.client.logs.logger().Info("updated the node addresses", "urls", urlsOf(usable))
	}
}

// resolve returns the host of a URL and its IP addresses, each with the port.
func resolve(ctx context.Context, u *url.URL) []string {
	port := cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	found, _ := net.DefaultResolver.LookupHost(ctx, u.Hostname()) // without addresses, the names are compared
	addresses := []string{net.JoinHostPort(u.Hostname(), port)}
	for _, each := range found {
		addresses = append(addresses, net.JoinHostPort(each, port))
	}
	return addresses
}

func urlsOf(nodes []*node) string {
	urls := make([]string, len(nodes))
	for i, each := range nodes {
		urls[i] = each.url
	}
	slices.Sort(urls)
	return strings.Join(urls, ", ")
}

func shuffle(nodes []*node) {
	rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
}
