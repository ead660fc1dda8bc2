package registry

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"testing"
	"time"
)

// clientOf returns a client whose only node is the handler.
func clientOf(t *testing.T, node http.HandlerFunc) *Client {
	client, err := New(Config{URLs: []string{start(t, node).URL}, Logger: slog.New(slog.NewTextHandler(io.Discard, nil))})
	expect(t, err, nil)
	t.Cleanup(func() { client.Close() })
	return client
}

func TestServeKeepsItsTimeLimitWithOpenConnections(t *testing.T) {
	defer func(limit time.Duration) { maxShutdownTime = limit }(maxShutdownTime)
	maxShutdownTime = 10 * time.Millisecond
	uris := make(chan string, 1)
	client := clientOf(t, func(w http.ResponseWriter, r *http.Request) {
		var body struct {
			Instance struct{ Endpoints []Endpoint }
		}
		if json.NewDecoder(r.Body).Decode(&body); len(body.Instance.Endpoints) > 0 {
			uris <- body.Instance.Endpoints[0].URI
		}
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprint(w, `{"status": 409, "reason": "INSTANCE_EXISTS"}`) // so that there is nothing to drain
	})
	server := &http.Server{Addr: "127.0.0.1:0", Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.(http.Flusher).Flush()
		if r.URL.Path == "/hijack" {
			conn, _, _ := w.(http.Hijacker).Hijack()
			defer conn.Close()
			io.Copy(io.Discard, conn)
		} else {
			<-r.Context().Done()
		}
	})}
	ctx, stop := context.WithCancel(context.Background())
	served := make(chan error)
	go func() { served <- client.Serve(ctx, server, Spec{Service: "orders"}) }()
	uri := <-uris
	for _, path := range []string{"/hijack", "/stream"} {
		resp, err := http.Get(uri + path)
		expect(t, err, nil)
		defer resp.Body.Close()
	}
	stop()
	expect(t, <-served, nil)
}

func TestAServerThatCannotStartIsNotRegistered(t *testing.T) {
	client := clientOf(t, func(http.ResponseWriter, *http.Request) { t.Error("a request was sent") })
	withoutCertificate := &http.Server{Addr: "127.0.0.1:0", TLSConfig: &tls.Config{}}
	expect(t, client.Serve(context.Background(), withoutCertificate, Spec{Service: "orders"}) != nil, true)
}

func TestTheRequestAfterADenialUsesANewConnection(t *testing.T) {
	connections := make(chan string, 2)
	client := clientOf(t, func(w http.ResponseWriter, r *http.Request) {
		connections <- r.RemoteAddr
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprint(w, `{"status": 403, "reason": "PERMISSION_DENIED"}`)
	})
	for range 2 {
		client.Lookup(context.Background(), Query{Service: "orders"})
	}
	expect(t, <-connections != <-connections, true)
}
