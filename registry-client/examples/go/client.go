// Registers an instance and watches a service. docs/reference/client-libraries.md has the environment variables.
package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"serviceregistry.io/registry"
)

func main() {
	if len(os.Args) != 5 {
		fmt.Println("usage: client SERVICE INSTANCE_ID URI WATCHED_SERVICE")
		os.Exit(2)
	}
	if err := run(registry.Spec{Service: os.Args[1], ID: os.Args[2], URI: os.Args[3]}, os.Args[4]); err != nil {
		fmt.Println("failed:", err)
		os.Exit(1)
	}
	fmt.Println("deregistered")
}

func run(spec registry.Spec, watched string) (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if spec.TTL, err = time.ParseDuration(cmp.Or(os.Getenv("REGISTRY_TTL_MILLIS"), "15000") + "ms"); err != nil {
		return fmt.Errorf("REGISTRY_TTL_MILLIS: %w", err)
	}
	client, err := registry.New(registry.Config{})
	if err != nil {
		return err
	}
	view, err := client.View(registry.Query{Service: watched})
	if err != nil {
		return err
	}
	go printChanges(view.Changed, func() string {
		if view.Wait(ctx) != nil {
			return ""
		}
		var names []string
		for _, each := range view.Instances() {
			names = append(names, each.ID+" "+each.URI)
		}
		return fmt.Sprintf("instances of %s: [%s]", watched, strings.Join(names, ", "))
	})
	registration, err := client.Register(spec)
	if err != nil {
		return err
	}
	if err := registration.Wait(ctx); err != nil && ctx.Err() == nil {
		return err
	}
	go printChanges(registration.Changed, func() string {
		state, leaseID, _ := registration.State()
		return fmt.Sprintf("%s with lease %d", state, leaseID)
	})
	<-ctx.Done()
	return client.Close()
}

func printChanges(changed func() <-chan struct{}, describe func() string) {
	for previous := ""; ; {
		next := changed()
		if line := describe(); line != previous {
			fmt.Println(line)
			previous = line
		}
		<-next
	}
}
