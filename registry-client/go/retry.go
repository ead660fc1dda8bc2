package registry

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"strings"
	"time"
)

const (
	minTimeout      = 2 * time.Second // short enough to try several nodes within a TTL
	maxTimeout      = 30 * time.Second
	maxBackoff      = 4 * time.Second
	maxDelay        = 30 * time.Second // even if a node asks for more
	warnAfter       = 5 * time.Second  // longer than a leader election
	warnInterval    = time.Minute
	maxMessageBytes = 256 << 20 // enough for a lookup of 100,000 instances
)

var errTimeout = errors.New("timed out")

// retry chooses the node, timeout and delay for the attempts of one goroutine, and logs lasting failures.
type retry struct {
	client                                    *Client
	logger                                    *slog.Logger
	route                                     *route // of the latest attempt
	node, onlyNode                            *node  // of the latest attempt; of all attempts, if it is set
	failures                                  int
	timeout, minTimeout, maxTimeout, maxDelay time.Duration
	failingSince, warnedAt                    time.Time
	allNodesFailed                            bool // as of the last failure
}

// response has the fields that the library uses from all unary responses.
type response struct {
	Header         *wireHeader
	ReasonRecorded bool   `json:"reason_recorded"`
	LeaseID        uint64 `json:"lease_id,string"`
	Renewals       [1]struct{ Status string }
	Instance       wireInstance
	Instances      []wireInstance
	Members        []wireMember
}

func (c *Client) newRetry(task, name string) *retry {
	return &retry{
		client: c, logger: c.logs.logger().With(task, name),
		timeout: minTimeout, minTimeout: minTimeout, maxTimeout: maxTimeout, maxDelay: maxDelay,
	}
}

// attempt calls try with the next node, and a timer that cancels the attempt.
func (r *retry) attempt(ctx context.Context, try func(context.Context, string, *time.Timer) error) *Error {
	if r.failures == 0 {
		r.node = nil
	}
	r.node = cmp.Or(r.onlyNode, r.client.members.next(r.node))
	r.timeout = min(r.timeout, r.maxTimeout)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timer := time.AfterFunc(r.timeout, func() { cancel(errTimeout) })
	defer timer.Stop()
	r.route = &route{order: &r.node.order}
	err := try(r.route.attach(ctx), r.node.url, timer)
	if err == nil {
		return nil
	} else if failure, ok := errors.AsType[*Error](err); ok {
		if failure.Status == http.StatusUnauthorized || failure.Status == http.StatusForbidden {
			r.client.transport.CloseIdleConnections() // only a new connection presents a replaced certificate
		}
		return failure
	}
	if errors.Is(context.Cause(ctx), errTimeout) {
		r.timeout *= 2
		err = errTimeout
	} else if strings.Contains(err.Error(), "malformed HTTP") { // net/http exports no type for it
		err = errors.New("no HTTP/1.1 response (expected: the HTTP port of a node, not its gRPC port)")
	}
	return &Error{Reason: "UNREACHABLE", Detail: r.node.url + ": " + err.Error(), cause: err}
}

// request makes one attempt of a unary call.
func (r *retry) request(ctx context.Context, method, path string, body object) (result response, failure *Error) {
	start := time.Now()
	failure = r.attempt(ctx, func(ctx context.Context, node string, _ *time.Timer) error {
		stream, err := r.client.send(ctx, method, node+path, http.Header{}, body)
		if err != nil {
			return err
		}
		defer stream.Close()
		content, err := io.ReadAll(io.LimitReader(stream, maxMessageBytes))
		if err != nil {
			return err
		}
		if json.Unmarshal(content, &result) != nil || result.Header == nil {
			return errors.New("not a response of the registry")
		}
		r.timeout = max(r.minTimeout, 2*time.Since(start))
		return nil
	})
	return result, failure
}

func (r *retry) succeeded() {
	r.client.outage.end()
	r.client.members.onResponse()
	if r.failures > 0 {
		r.client.members.prefer(r.node)
	}
	if !r.warnedAt.IsZero() {
		r.logger.Info("requests to the registry have recovered")
	}
	r.failures, r.warnedAt = 0, time.Time{}
}

// failed returns the delay before the next attempt, which is short until every node has been tried.
func (r *retry) failed(err *Error) time.Duration {
	if r.failures++; r.failures == 1 {
		r.failingSince = time.Now()
	}
	if lasting := !err.Transient() || time.Since(r.failingSince) >= warnAfter; lasting && time.Since(r.warnedAt) >= warnInterval {
		r.logger.Warn("requests to the registry are failing, and are being retried", "error", err)
		r.warnedAt = time.Now()
	}
	nodes := len(r.client.members.inUse())
	nodeFailed := err.Transient() && err.Status != http.StatusTooManyRequests
	if nodeFailed {
		r.client.members.onFailure()
	}
	if nodeFailed && r.route != nil {
		r.route.failed()
	}
	r.allNodesFailed = nodeFailed && r.failures%nodes == 0 && r.failures >= minOutageFailures
	if r.allNodesFailed {
		r.client.outage.begin()
	}
	if nodeFailed && nodes == 1 {
		// A single URL may be a load balancer, behind which only a new connection reaches another node.
		r.client.transport.CloseIdleConnections()
	}
	if nodeFailed && r.failures%nodes != 0 {
		return jitter(100*time.Millisecond, 0, 1)
	}
	backoff := max(min(125*time.Millisecond<<min(r.failures/nodes, 10), maxBackoff), err.retryAfter)
	return jitter(min(backoff, r.maxDelay), 1, 1.5)
}

func jitter(d time.Duration, low, high float64) time.Duration {
	return time.Duration(float64(d) * (low + rand.Float64()*(high-low)))
}

// send returns the body of a response with the status 200.
func (c *Client) send(ctx context.Context, method, url string, header http.Header, body object) (io.ReadCloser, error) {
	var content bytes.Buffer
	if body != nil {
		header.Set("Content-Type", "application/json")
		if err := json.NewEncoder(&content).Encode(body); err != nil {
			return nil, err
		}
	}
	if service := c.service.Load(); service != nil {
		header.Set("Registry-Reported-Service", *service)
	}
	if token := c.token(); token != "" {
		header.Set("Authorization", "Bearer "+token)
	}
	req, err := http.NewRequestWithContext(ctx, method, url, &content)
	if err != nil {
		return nil, err
	}
	req.Header = header
	resp, err := c.transport.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode != http.StatusOK {
		defer resp.Body.Close()
		problem, _ := io.ReadAll(io.LimitReader(resp.Body, maxMessageBytes)) // decodeError handles a partial body
		return nil, decodeError(resp.StatusCode, problem)
	}
	return resp.Body, nil
}

func decodeError(status int, body []byte) error {
	var problem struct {
		Error
		Particulars struct {
			RetryAfter millis `json:"retry_after_millis"`
		}
	}
	if json.Unmarshal(body, &problem) != nil || problem.Reason == "" {
		return fmt.Errorf("HTTP %d, not a response of the registry", status)
	}
	problem.retryAfter = problem.Particulars.RetryAfter.duration()
	return &problem.Error
}
