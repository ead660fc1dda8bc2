// A reverse proxy that follows the contract in ../../frameworks.py.
package main

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"os"
	"os/signal"
	"syscall"
	"time"

	"serviceregistry.io/registry"
)

func main() {
	client, err := registry.New(registry.Config{})
	if err != nil {
		log.Fatal(err)
	}
	back, err := client.View(registry.Query{Service: "back"})
	if err != nil {
		log.Fatal(err)
	}
	proxy := &httputil.ReverseProxy{
		Transport: back.Transport(nil),
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme, r.Out.URL.Host, r.Out.URL.Path = "http", "back", "/store"
		},
	}
	http.HandleFunc("POST /store", store)
	http.HandleFunc("POST /relay", func(w http.ResponseWriter, r *http.Request) {
		timeout, _ := time.ParseDuration(r.URL.Query().Get("timeout") + "ms")
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		w.Header().Set("X-Process", fmt.Sprint(os.Getpid()))
		proxy.ServeHTTP(w, r.WithContext(ctx))
	})

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	server := &http.Server{Addr: net.JoinHostPort(os.Getenv("HOST"), os.Getenv("PORT"))}
	if err := client.Serve(ctx, server, registry.Spec{Service: os.Getenv("SERVICE")}); err != nil {
		log.Fatal(err)
	}
}

func store(w http.ResponseWriter, r *http.Request) {
	hash := sha256.New()
	if _, err := io.Copy(hash, r.Body); err != nil || fmt.Sprintf("%x", hash.Sum(nil)) != r.URL.Query().Get("sha256") {
		http.Error(w, "wrong checksum", http.StatusBadRequest)
		return
	}
	fmt.Fprint(w, os.Getenv("PORT"))
}
