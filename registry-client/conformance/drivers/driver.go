// Drives the Go library. ../sessions.py describes the commands.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"serviceregistry.io/registry"
)

type arguments struct {
	URLs, Tags                                                          []string
	Namespace, Service, URI, ID, Zone, Selector, Failing, Hanging, Body string

	TokenFile      string `json:"token_file"`
	CAFile         string `json:"ca_file"`
	CertFile       string `json:"cert_file"`
	KeyFile        string `json:"key_file"`
	Status         registry.Status
	Header, Reason string
	PassingOnly    bool     `json:"passing_only"`
	ExclusiveTags  []string `json:"exclusive_tags"`
	Stream         bool
	Timeout        time.Duration // in seconds
	Metadata       map[string]string
	Weight, Count  int
	TTL, Warmup    time.Duration // in seconds
}

type session struct {
	client       *registry.Client
	registration *registry.Registration
	view         *registry.View
}

func main() {
	sessions := map[string]*session{}
	for input := json.NewDecoder(os.Stdin); ; {
		var command struct {
			Number        int
			Session, Name string
			Args          arguments
		}
		if input.Decode(&command) != nil {
			return
		}
		if sessions[command.Session] == nil {
			sessions[command.Session] = &session{}
		}
		go func(s *session) {
			result, err := s.execute(context.Background(), command.Name, command.Args)
			reply := map[string]any{"number": command.Number, "result": result}
			if err != nil {
				reply["error"] = err.Error()
			}
			if err := json.NewEncoder(os.Stdout).Encode(reply); err != nil {
				panic(err)
			}
		}(sessions[command.Session])
	}
}

func (s *session) execute(ctx context.Context, name string, a arguments) (result any, err error) {
	query := registry.Query{Service: a.Service, Selector: a.Selector, Zone: a.Zone, PassingOnly: a.PassingOnly}
	switch name {
	case "connect":
		s.client, err = registry.New(registry.Config{
			URLs: a.URLs, Namespace: a.Namespace, TokenFile: a.TokenFile, CAFile: a.CAFile, CertFile: a.CertFile, KeyFile: a.KeyFile,
		})
	case "register":
		s.registration, err = s.client.Register(registry.Spec{
			Service: a.Service, URI: a.URI, ID: a.ID, Status: a.Status, Weight: a.Weight, Zone: a.Zone, Tags: a.Tags,
			Metadata: a.Metadata, TTL: a.TTL * time.Second, Warmup: a.Warmup * time.Second, ExclusiveTags: a.ExclusiveTags,
		})
	case "update":
		err = s.registration.Update(ctx, registry.Update{Status: a.Status, Weight: a.Weight, Metadata: a.Metadata})
	case "state":
		state, leaseID, _ := s.registration.State()
		result = []any{state, fmt.Sprint(leaseID)}
	case "watch":
		s.view, err = s.client.View(query)
	case "instances":
		return ids(s.view.Instances(), nil)
	case "tags":
		tags := map[string]string{}
		for _, each := range s.view.Instances() {
			tags[each.ID] = strings.Join(each.Tags, " ")
		}
		result = tags
	case "stale":
		result, _ = s.view.Stale()
	case "lookup":
		return ids(s.client.Lookup(ctx, query))
	case "choose":
		return s.choose(a)
	case "call":
		return s.call(a)
	case "measure":
		start := time.Now()
		for range a.Count {
			choice, _ := s.view.Choose()
			choice.Succeeded()
		}
		result = time.Since(start) / time.Duration(a.Count)
	case "crash":
		err = s.registration.CloseAsCrashed(ctx, a.Reason)
	case "close":
		err = s.client.Close()
	}
	return result, err
}

func (s *session) choose(a arguments) (map[string]int, error) {
	counts := map[string]int{}
	for range a.Count {
		choice, err := s.view.Choose()
		if err != nil {
			return nil, err
		}
		counts[choice.ID]++
		if slices.Contains(strings.Fields(a.Failing), choice.ID) {
			choice.Failed()
		} else if choice.ID != a.Hanging {
			choice.Succeeded()
		}
	}
	return counts, nil
}

func (s *session) call(a arguments) (string, error) {
	method, body := "POST", io.Reader(strings.NewReader(a.Body))
	if a.Body == "" {
		method = "GET"
	} else if a.Stream {
		body = io.MultiReader(body)
	}
	req, err := http.NewRequest(method, "http://orders/", body)
	if err != nil {
		return "", err
	}
	req.Header.Set("Note", a.Header)
	resp, err := (&http.Client{Transport: s.view.Transport(nil), Timeout: a.Timeout * time.Second}).Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	content, err := io.ReadAll(resp.Body)
	if resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("HTTP %d: %s", resp.StatusCode, content)
	}
	return string(content), err
}

func ids(instances []*registry.Instance, err error) ([]string, error) {
	result := []string{}
	for _, each := range instances {
		result = append(result, each.ID)
	}
	return result, err
}
