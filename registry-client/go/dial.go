package registry

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/http/httptrace"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const nextAddressDelay = 300 * time.Millisecond // as between the address families of a net.Dialer

// addressOrder is the order in which the addresses of one URL are tried: that of the system, with the latest failure last.
type addressOrder struct {
	mu     sync.Mutex
	failed []string
}

func (o *addressOrder) avoid(address string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.failed = append(slices.DeleteFunc(o.failed, func(each string) bool { return each == address }), address)
}

// sort also forgets the addresses that the host no longer has.
func (o *addressOrder) sort(addresses []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.failed = slices.DeleteFunc(o.failed, func(each string) bool { return !slices.Contains(addresses, each) })
	slices.SortStableFunc(addresses, func(x, y string) int { return slices.Index(o.failed, x) - slices.Index(o.failed, y) })
}

// route chooses and remembers the IP address of one attempt. A net.Dialer would always start with the same address,
// even if that accepts connections and then hangs.
type route struct {
	order   *addressOrder
	address atomic.Value // a string, once the attempt has connected
}

type routeKey struct{}

// attach returns the context for the request of the attempt, whose values the transport passes to dial.
func (r *route) attach(ctx context.Context) context.Context {
	return httptrace.WithClientTrace(context.WithValue(ctx, routeKey{}, r), &httptrace.ClientTrace{
		GotConn: func(info httptrace.GotConnInfo) { r.address.Store(info.Conn.RemoteAddr().String()) },
	})
}

func (r *route) failed() {
	if address, ok := r.address.Load().(string); ok {
		r.order.avoid(address)
	}
}

// dial connects to a node for the route in the context. It uses TLS unless the configuration is nil.
func dial(ctx context.Context, node string, config *tls.Config) (net.Conn, error) {
	r := ctx.Value(routeKey{}).(*route)
	ctx, cancel := context.WithTimeout(ctx, maxTimeout)
	defer cancel()
	host, port, err := net.SplitHostPort(node)
	if err != nil {
		return nil, err
	}
	found, err := net.DefaultResolver.LookupIPAddr(ctx, host)
	if err != nil {
		return nil, err
	}
	addresses := make([]string, len(found))
	for i := range found {
		addresses[i] = net.JoinHostPort(found[i].String(), port)
	}
	r.order.sort(addresses)
	conn, err := r.order.dialFirst(ctx, addresses)
	if err != nil || config == nil {
		return conn, err
	}
	r.address.CompareAndSwap(nil, conn.RemoteAddr().String()) // the handshake may hang
	config = config.Clone()
	config.ServerName = host
	secure := tls.Client(conn, config)
	if err := secure.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, err
	}
	return secure, nil
}

// dialFirst returns the first connection that is accepted. It dials the next address as soon as one fails or is late.
// The caller must cancel the context afterwards, which ends the other dials.
func (o *addressOrder) dialFirst(ctx context.Context, addresses []string) (net.Conn, error) {
	accepted, failures := make(chan net.Conn), make(chan error, len(addresses))
	try := func(address string) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		if err != nil {
			failures <- err
			return
		}
		select {
		case accepted <- conn:
		case <-ctx.Done():
			conn.Close()
			failures <- ctx.Err()
		}
	}
	var first error
	for started, failed := 0, 0; failed < len(addresses); {
		var late <-chan time.Time
		if started < len(addresses) {
			go try(addresses[started])
			started, late = started+1, time.After(nextAddressDelay)
		}
		select {
		case conn := <-accepted:
			return conn, nil
		case err := <-failures:
			first, failed = cmp.Or(first, err), failed+1
		case <-late:
			o.avoid(addresses[started-1])
		}
	}
	return nil, first
}
