// Sends calls with net/http. ../adapters.py describes the commands.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"time"

	"serviceregistry.io/registry"
)

type arguments struct {
	URLs                        []string
	Service, Direct, Path, Read string
	Headers                     map[string]string
	Timeout, Cancel             float64
	Size                        int
	Upload, Follow              bool
}

type session struct {
	registry *registry.Client
	http     http.Client
	base     string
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
			result := s.execute(command.Name, command.Args)
			must(0, json.NewEncoder(os.Stdout).Encode(map[string]any{"number": command.Number, "result": result}))
		}(sessions[command.Session])
	}
}

func (s *session) execute(name string, a arguments) map[string]any {
	switch name {
	case "connect":
		s.registry, s.base = must(registry.New(registry.Config{URLs: a.URLs})), a.Direct
		s.http = http.Client{Transport: http.DefaultTransport.(*http.Transport).Clone(), Jar: must(cookiejar.New(nil))}
		if a.Direct == "" {
			view := must(s.registry.View(registry.Query{Service: a.Service}))
			must(0, view.Wait(context.Background()))
			s.http.Transport, s.base = view.Transport(s.http.Transport), "http://"+a.Service
		}
	case "send":
		status, body, err := s.send(a)
		if err != nil {
			return map[string]any{"error": fmt.Sprintf("timeout: %t, cancelled: %t", os.IsTimeout(err), errors.Is(err, context.Canceled))}
		}
		return map[string]any{"status": status, "body": string(body)}
	case "close":
		s.http.CloseIdleConnections()
		s.registry.Close()
	}
	return nil
}

func (s *session) send(a arguments) (int, []byte, error) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if a.Cancel > 0 {
		time.AfterFunc(time.Duration(a.Cancel*1e9), cancel)
	}
	method, content := "POST", io.Reader(bytes.NewReader(make([]byte, a.Size)))
	if a.Size == 0 {
		method = "GET"
	} else if a.Upload {
		content = io.MultiReader(content)
	}
	req := must(http.NewRequestWithContext(ctx, method, s.base+a.Path, content))
	for name, value := range a.Headers {
		req.Header.Set(name, value)
	}
	client := s.http
	client.Timeout = time.Duration(a.Timeout * 1e9)
	if !a.Follow {
		client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	}
	resp, err := client.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	limits := map[string]int64{"all": 1 << 20, "parts": 1 << 20, "first": 1, "none": 0}
	body, err := io.ReadAll(io.LimitReader(resp.Body, limits[a.Read]))
	return resp.StatusCode, body, err
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
