package registry

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// maxShutdownTime is a variable for tests.
var maxShutdownTime = 30 * time.Second

// Serve listens on server.Addr, and keeps the instance registered once the server accepts connections. It uses TLS if
// server.TLSConfig is set. An empty spec.URI means the address of the listener, which must then not be a wildcard.
//
// When ctx ends, it drains the instance, waits up to 30 seconds for open requests, deregisters, and returns nil. Like
// [http.Server.Shutdown], it leaves hijacked connections, such as WebSockets, to their handlers. It stops with an error if
// spec is invalid, or if the server fails. Such a failure, or a panic of the server outside a handler, is reported as a crash.
func (c *Client) Serve(ctx context.Context, server *http.Server, spec Spec) error {
	scheme, serve := "http", server.Serve
	if server.TLSConfig != nil {
		scheme, serve = "https", func(l net.Listener) error { return server.ServeTLS(l, "", "") }
	}
	listener, err := net.Listen("tcp", cmp.Or(server.Addr, ":"+scheme))
	if err != nil {
		return err
	}
	defer listener.Close()
	spec.URI = cmp.Or(spec.URI, scheme+"://"+listener.Addr().String())
	if _, err := spec.normalized(); err != nil {
		return err
	}
	accepting, failed := make(chan struct{}), make(chan error, 1)
	var registered atomic.Pointer[Registration]
	returned := make(chan struct{})
	go func() {
		defer func() {
			if crash, registration := panicReason(), registered.Load(); crash != "" && registration != nil {
				_ = registration.close(c.ctx, crash) // after a failure, the lease expires
			}
		}()
		failed <- serve(notifyingListener{listener, sync.OnceFunc(func() { close(accepting) })})
		close(returned)
	}()
	select {
	case <-accepting:
	case err := <-failed:
		return err
	}
	registration, err := c.Register(spec)
	if err != nil {
		return errors.Join(err, server.Close())
	}
	registered.Store(registration)
	select {
	case <-ctx.Done():
	case err = <-failed:
		if !errors.Is(err, http.ErrServerClosed) {
			_ = registration.close(c.ctx, err.Error()) // Close below returns the same error
		}
	case <-registration.finished:
		_, _, err = registration.State()
	}
	ctx, logger := context.WithoutCancel(ctx), registration.retry.logger
	registration.Drain(ctx)
	shutdown, cancel := context.WithTimeout(ctx, maxShutdownTime)
	defer cancel()
	if shutdownErr := server.Shutdown(shutdown); shutdownErr != nil {
		logger.Warn("closing the connections that are still in use", "error", shutdownErr)
	}
	err = errors.Join(err, server.Close())
	<-returned // a panic of the server must end the process before the caller can exit
	if closeErr := registration.Close(ctx); closeErr != nil {
		logger.Warn("the deregistration failed", "error", closeErr)
	}
	c.logs.flush()
	return err
}

// notifyingListener reports that the server has finished its start-up, which includes its TLS set-up and BaseContext.
type notifyingListener struct {
	net.Listener
	notify func()
}

func (l notifyingListener) Accept() (net.Conn, error) {
	l.notify()
	return l.Listener.Accept()
}
