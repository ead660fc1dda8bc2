// Registers an instance and watches a service through the REST API. Needs Go 1.19 and no modules.
//
// usage: client SERVICE INSTANCE_ID URI WATCHED_SERVICE
//
// docs/guides/other-languages.md describes the environment variables and explains each step.
package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"sort"
	"strings"
	"syscall"
	"time"
)

var (
	urls      = env("REGISTRY_URLS", "http://127.0.0.1:7501,http://127.0.0.1:7502,http://127.0.0.1:7503")
	token     = env("REGISTRY_TOKEN", "")
	namespace = env("REGISTRY_NAMESPACE", "default")
	ttlMillis = env("REGISTRY_TTL_MILLIS", "15000")
)

const (
	// Short enough to try several nodes before the lease expires.
	requestTimeout  = 2 * time.Second
	pollWait        = 10 * time.Second
	shutdownTimeout = 5 * time.Second
)

type object = map[string]any

// registryError is an error response. Reason is its stable name, such as LEASE_REPLACED.
type registryError struct {
	Reason, Detail string
	retryable      bool
}

func (e *registryError) Error() string { return e.Reason + ": " + e.Detail }

// registry sends requests to one node, and fails over to the next one. Use one value for each goroutine.
type registry struct {
	urls    []string
	current int
	timeout time.Duration
}

func newRegistry(timeout time.Duration) *registry {
	nodes := strings.Split(urls, ",")
	for i, node := range nodes {
		nodes[i] = strings.TrimRight(strings.TrimSpace(node), "/")
	}
	return &registry{urls: nodes, current: int(random(int64(len(nodes)))), timeout: timeout}
}

// call retries until a node responds, a node rejects the request, or ctx is done.
func (r *registry) call(ctx context.Context, method, path string, body object, result any) error {
	for attempt := 1; ctx.Err() == nil; attempt++ {
		err := r.send(ctx, method, path, body, result)
		var rejected *registryError
		if err == nil || ctx.Err() != nil || errors.As(err, &rejected) && !rejected.retryable {
			return err
		}
		fmt.Printf("request to %s failed: %v\n", r.urls[r.current], err)
		r.current = (r.current + 1) % len(r.urls)
		if attempt%len(r.urls) == 0 {
			// With jitter, so that clients do not all return at once.
			sleep(ctx, time.Duration(500+random(500))*time.Millisecond)
		}
	}
	return ctx.Err()
}

func (r *registry) send(ctx context.Context, method, path string, body object, result any) error {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	var content bytes.Buffer
	if body != nil {
		if err := json.NewEncoder(&content).Encode(body); err != nil {
			return err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, r.urls[r.current]+path, &content)
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	if status := response.StatusCode; status != http.StatusOK {
		problem := &registryError{fmt.Sprint("HTTP ", status), "not a response of the registry", status >= 500 || status == 429}
		_ = json.Unmarshal(data, problem) // the error page of a proxy is not JSON
		return problem
	}
	return json.Unmarshal(data, result)
}

// registration keeps one instance registered.
type registration struct {
	registry              *registry
	path, instanceID, uri string
	lease                 struct {
		ID        string `json:"lease_id"`
		TTLMillis int64  `json:"ttl_millis,string"`
	}
}

func (r *registration) register(ctx context.Context) error {
	request := object{
		// All retries carry the same request id, so the registration takes effect only once.
		"request_id": object{"client_id": fmt.Sprintf("%x-%x", random(1<<62), random(1<<62)), "sequence": 1},
		"instance": object{
			"key":       object{"instance_id": r.instanceID},
			"endpoints": []object{{"uri": r.uri}},
			"lease":     object{"ttl_millis": ttlMillis},
		},
	}
	if r.lease.ID != "" {
		// Fails with LEASE_REPLACED if another process has registered the instance in the meantime.
		request["previous_lease_id"] = r.lease.ID
	}
	if err := r.registry.call(ctx, "POST", r.path, request, &r.lease); err != nil {
		return err
	}
	fmt.Println("registered with lease", r.lease.ID)
	return nil
}

// keepAlive renews the lease until ctx is done or another process replaces the instance.
func (r *registration) keepAlive(ctx context.Context) error {
	for {
		sleep(ctx, time.Duration(r.lease.TTLMillis)*time.Millisecond/3)
		var response struct{ Renewals [1]struct{ Status string } }
		err := r.registry.call(ctx, "POST", "/v1/leases:renew", object{"lease_ids": []string{r.lease.ID}}, &response)
		switch response.Renewals[0].Status {
		case "RENEWAL_STATUS_UNKNOWN":
			err = r.register(ctx)
		case "RENEWAL_STATUS_REPLACED":
			err = errors.New("LEASE_REPLACED: another process has registered this instance")
		}
		if err != nil {
			return err
		}
	}
}

func (r *registration) deregister() error {
	if r.lease.ID == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
	defer cancel()
	// With the lease id, the request cannot remove the registration of a newer process.
	path := r.path + "/" + url.PathEscape(r.instanceID) + "?lease_id=" + r.lease.ID
	err := r.registry.call(ctx, "DELETE", path, nil, &struct{}{})
	alreadyGone := map[string]bool{"INSTANCE_NOT_FOUND": true, "LEASE_UNKNOWN": true, "LEASE_REPLACED": true}
	var rejected *registryError
	if err != nil && !(errors.As(err, &rejected) && alreadyGone[rejected.Reason]) {
		return err
	}
	fmt.Println("deregistered")
	return nil
}

type instanceKey struct {
	InstanceID string `json:"instance_id"`
}

type instance struct {
	Spec struct {
		Key       instanceKey
		Endpoints []struct{ URI string }
	}
}

// update is the response to a poll: a complete snapshot, a set of changes or a bookmark.
type update struct {
	ClusterID  string `json:"cluster_id"`
	FoundingID string `json:"founding_id"`
	Revision   string
	Responses  []struct {
		Snapshot struct{ Instances []instance }
		Synced   *struct{}
		Changes  struct {
			Events []struct {
				Kind     string
				Key      instanceKey
				Instance instance
			}
		}
	}
}

// watch prints the healthy instances of a service after each change. They stay in memory while the registry is down.
func watch(ctx context.Context, service string) {
	nodes := newRegistry(requestTimeout + pollWait)
	instances := map[string]instance{}
	query := url.Values{"namespace": {namespace}, "services": {service}, "wait": {pollWait.String()}}
	for {
		var next update
		err := nodes.call(ctx, "GET", "/v1/watch:poll?"+query.Encode(), nil, &next)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			fmt.Println("watch failed:", err)
			query.Del("after") // start again with a snapshot, as REVISION_IN_FUTURE requires
			sleep(ctx, time.Second)
			continue
		}
		var changed bool
		if instances, changed = apply(instances, next); changed {
			fmt.Printf("instances of %s: [%s]\n", service, describe(instances))
		}
		query.Set("cluster_id", next.ClusterID)
		query.Set("founding_id", next.FoundingID)
		query.Set("after", next.Revision)
	}
}

// apply returns the instances after an update, and false if the update was only a bookmark.
func apply(instances map[string]instance, next update) (map[string]instance, bool) {
	snapshot := map[string]instance{}
	changed := false
	for _, response := range next.Responses {
		for _, each := range response.Snapshot.Instances {
			snapshot[each.Spec.Key.InstanceID] = each
		}
		if response.Synced != nil {
			instances, changed = snapshot, true
		}
		for _, event := range response.Changes.Events {
			if event.Kind == "WATCH_EVENT_KIND_LEFT" {
				delete(instances, event.Key.InstanceID)
			} else {
				instances[event.Key.InstanceID] = event.Instance
			}
			changed = true
		}
	}
	return instances, changed
}

func describe(instances map[string]instance) string {
	var lines []string
	for line, each := range instances {
		for _, endpoint := range each.Spec.Endpoints {
			line += " " + endpoint.URI
		}
		lines = append(lines, line)
	}
	sort.Strings(lines)
	return strings.Join(lines, ", ")
}

func run(service, instanceID, uri, watched string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	go watch(ctx, watched)
	path := "/v1/namespaces/" + url.PathEscape(namespace) + "/services/" + url.PathEscape(service) + "/instances"
	r := &registration{registry: newRegistry(requestTimeout), path: path, instanceID: instanceID, uri: uri}
	err := r.register(ctx)
	if err == nil {
		err = r.keepAlive(ctx)
	}
	if ctx.Err() == nil {
		return err
	}
	return r.deregister()
}

func main() {
	if len(os.Args) != 5 {
		fmt.Println("usage: client SERVICE INSTANCE_ID URI WATCHED_SERVICE")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Args[2], os.Args[3], os.Args[4]); err != nil {
		fmt.Println("failed:", err)
		os.Exit(1)
	}
}

func env(name, fallback string) string {
	if value := strings.TrimSpace(os.Getenv(name)); value != "" {
		return value
	}
	return fallback
}

// sleep returns early if ctx is done.
func sleep(ctx context.Context, duration time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(duration):
	}
}

// random returns a number in [0, limit). Unlike math/rand before Go 1.20, it differs between processes.
func random(limit int64) int64 {
	number, err := rand.Int(rand.Reader, big.NewInt(limit))
	if err != nil {
		panic(err)
	}
	return number.Int64()
}
