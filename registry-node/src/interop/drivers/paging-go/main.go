// Registers with the Go library, and panics when its input ends.
package main

import (
	"io"
	"log"
	"os"

	"serviceregistry.io/registry"
)

func main() {
	client, err := registry.New(registry.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	if _, err := client.Register(registry.Spec{Service: "go", URI: "http://127.0.0.1:9000"}); err != nil {
		log.Fatal(err)
	}
	_, _ = io.ReadAll(os.Stdin)
	panic("planned by the test")
}
