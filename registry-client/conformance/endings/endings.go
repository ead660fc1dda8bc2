// Registers the service that its argument names. At the end of its input, it ends in the way of that name.
package main

import (
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"

	"serviceregistry.io/registry"
)

var ctx = context.Background()

func main() {
	client := must(registry.New(registry.Config{}))
	spec := registry.Spec{Service: os.Args[1]}
	if strings.HasPrefix(spec.Service, "server-") {
		serve(client, spec)
		return
	}
	defer client.Close()
	spec.URI = "http://127.0.0.1:9"
	registration := must(client.Register(spec))
	must(io.ReadAll(os.Stdin))
	switch spec.Service {
	case "panic":
		fail()
	case "explicit":
		must(0, registration.CloseAsCrashed(ctx, "no disk & no luck"))
	case "recovered":
		func() {
			defer func() { _ = recover() }()
			fail()
		}()
	}
}

func serve(client *registry.Client, spec registry.Spec) {
	server := &http.Server{Addr: "127.0.0.1:0"}
	server.ConnContext = func(context.Context, net.Conn) context.Context { fail(); return ctx }
	server.BaseContext = func(listener net.Listener) context.Context {
		go func() {
			must(io.ReadAll(os.Stdin))
			switch spec.Service {
			case "server-panic":
				must(net.Dial("tcp", listener.Addr().String()))
			case "server-error":
				listener.Close()
			case "server-shutdown":
				server.Shutdown(ctx)
			}
		}()
		return ctx
	}
	if err := client.Serve(ctx, server, spec); !errors.Is(err, http.ErrServerClosed) {
		log.Fatal(err)
	}
}

func fail() {
	var secrets map[string]int
	secrets["secret"]++
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
