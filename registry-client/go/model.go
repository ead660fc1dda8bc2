package registry

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	// ErrNoInstance reports that a view has no instance that can be called.
	ErrNoInstance = errors.New("registry: no instance can be called")
	// ErrClosed reports the use of a closed client, registration or view.
	ErrClosed = errors.New("registry: closed")
)

// Error is a failed request to the registry.
type Error struct {
	Reason string // a stable name, such as PERMISSION_DENIED, or UNREACHABLE if no node responded
	Detail string
	Status int // the HTTP status, or 0

	retryAfter time.Duration
	cause      error
}

func (e *Error) Error() string { return e.Reason + ": " + e.Detail }

// Unwrap returns the network error, if any.
func (e *Error) Unwrap() error { return e.cause }

// Transient reports whether another node, or a later attempt, may succeed without a change by an operator.
func (e *Error) Transient() bool {
	full := e.Reason == "TOO_MANY_INSTANCES" || e.Reason == "REGISTRY_FULL"
	return !full && (e.Status == 0 || e.Status == 408 || e.Status == 429 || e.Status >= 500)
}

// orNil avoids an interface value that holds a nil pointer.
func (e *Error) orNil() error {
	if e == nil {
		return nil
	}
	return e
}

// Status is the status of an instance.
type Status string

// The statuses that an instance can report. The registry also returns WARN and LAPSED.
const (
	StatusStarting     Status = "STARTING"
	StatusUp           Status = "UP"
	StatusDown         Status = "DOWN"
	StatusOutOfService Status = "OUT_OF_SERVICE"
	StatusDraining     Status = "DRAINING"
)

// Endpoint is a named address of an instance.
type Endpoint struct {
	Name string `json:"name"`
	URI  string `json:"uri"`
}

// Spec describes an instance to register. Service and URI are required.
type Spec struct {
	Service   string // SERVICE or NAMESPACE/SERVICE
	URI       string // the address at which callers reach the instance
	ID        string // default: the host and port of URI
	Status    Status // default: StatusUp
	Weight    int    // default: 100
	Zone      string
	Tags      []string
	Metadata  map[string]string
	Endpoints []Endpoint    // further addresses
	TTL       time.Duration // default: 15 s
	Warmup    time.Duration // the time over which callers raise the instance's share of calls to its full weight

	// ExclusiveTags are the tags that the instance claims. The registry gives each to one passing instance at a time.
	ExclusiveTags []string
}

// Instance is a registered instance. It is shared between callers, and must not be modified.
type Instance struct {
	ID        string
	URI       string // the address of the first endpoint, if any
	Endpoints []Endpoint
	Status    Status
	Healthy   bool
	Held      bool // the lease has expired, but self-preservation retains the instance
	Weight    int
	Zone      string
	Tags      []string
	Metadata  map[string]string
	LeaseID   uint64

	claims      []string // it holds those that are among its tags
	retained    bool     // held, and healthy if no instance is live
	withdrawn   bool     // taken out of rotation on purpose
	ttl, warmup time.Duration
	warmupStart time.Time
}

type object = map[string]any

var (
	namePattern  = regexp.MustCompile(`^[\w.-]*$`)
	claimPattern = regexp.MustCompile(`^[a-z0-9_-]{1,63}$`)
	wordPattern  = regexp.MustCompile(`^[!-~]+$`)
)

func check(valid bool, field string, value any, expected string) error {
	if valid {
		return nil
	}
	return fmt.Errorf("registry: %s: %q (expected: %s)", field, fmt.Sprint(value), expected)
}

func checkName(field, value string, shortest, longest int) error {
	valid := namePattern.MatchString(value) && len(value) >= shortest && len(value) <= longest
	return check(valid, field, value, fmt.Sprintf("%d to %d characters of A-Z a-z 0-9 . _ -", shortest, longest))
}

// splitService returns the namespace and the name of SERVICE or NAMESPACE/SERVICE.
func splitService(service, defaultNamespace string) (namespace, name string) {
	if namespace, name, qualified := strings.Cut(service, "/"); qualified {
		return namespace, name
	}
	return defaultNamespace, service
}

func checkService(service string) error {
	namespace, name := splitService(service, "default")
	return errors.Join(checkName("Service", namespace, 1, 255), checkName("Service", name, 1, 255))
}

func checkWord(field, value string, longest int) error {
	valid := wordPattern.MatchString(value) && len(value) <= longest
	return check(valid, field, value, fmt.Sprintf("1 to %d visible ASCII characters", longest))
}

func parseURL(field, text string) (*url.URL, error) {
	u, err := url.Parse(text)
	return u, check(err == nil && u.Scheme != "" && u.Hostname() != "", field, text, "SCHEME://HOST:PORT")
}

// normalized returns a validated deep copy with the defaults filled in.
func (s Spec) normalized() (Spec, error) {
	u, err := parseURL("URI", s.URI)
	if err != nil {
		return s, err
	}
	s.ID, s.Status = cmp.Or(s.ID, u.Host), cmp.Or(s.Status, StatusUp)
	s.Weight, s.TTL = cmp.Or(s.Weight, 100), cmp.Or(s.TTL, 15*time.Second)
	metadata := map[string]string{}
	maps.Copy(metadata, s.Metadata)
	if s.Warmup > 0 {
		metadata["registry-warmup-millis"] = strconv.FormatInt(s.Warmup.Milliseconds(), 10)
	}
	s.Metadata, s.Tags, s.Endpoints = metadata, append([]string{}, s.Tags...), slices.Clone(s.Endpoints)
	statuses := []Status{StatusStarting, StatusUp, StatusDown, StatusOutOfService, StatusDraining}
	errs := []error{
		checkService(s.Service),
		check(!net.ParseIP(u.Hostname()).IsUnspecified(), "URI", s.URI, "an address that callers can reach"),
		checkWord("ID", s.ID, 255),
		check(slices.Contains(statuses, s.Status), "Status", s.Status, fmt.Sprint("one of ", statuses)),
		check(s.Weight >= 1 && s.Weight <= 1_000_000, "Weight", s.Weight, "1 to 1000000"),
		checkName("Zone", s.Zone, 0, 64),
		check(s.TTL >= time.Second && s.TTL <= 24*time.Hour, "TTL", s.TTL, "1s to 24h"),
		check(s.Warmup == 0 || s.Warmup >= time.Millisecond && s.Warmup <= time.Hour, "Warmup", s.Warmup, "0, or 1ms to 1h"),
		check(len(s.Tags) <= 64, "Tags", len(s.Tags), "at most 64"),
		check(len(metadata) <= 64, "Metadata", len(metadata), "at most 64 entries"),
	}
	for _, tag := range s.Tags {
		errs = append(errs, checkWord("Tags", tag, 128))
	}
	s.ExclusiveTags = slices.Clone(s.ExclusiveTags)
	for i, tag := range s.ExclusiveTags {
		errs = append(errs, check(i < 8 && claimPattern.MatchString(tag), "ExclusiveTags", tag, "up to 8 words of a-z 0-9 _ -"))
	}
	for _, endpoint := range s.Endpoints {
		_, err := parseURL("Endpoints", endpoint.URI)
		errs = append(errs, err, checkName("Endpoints", endpoint.Name, 1, 64))
	}
	size := 0
	for key, value := range metadata {
		errs = append(errs, checkWord("Metadata", key, 128))
		size += len(key) + len(value)
	}
	return s, errors.Join(append(errs, check(size <= 8192, "Metadata", size, "at most 8192 bytes"))...)
}

func (s Spec) encode() object {
	fields := object{
		"key":       object{"instance_id": s.ID},
		"endpoints": append([]Endpoint{{URI: s.URI}}, s.Endpoints...),
		"status":    "REPORTED_STATUS_" + s.Status,
		"weight":    s.Weight,
		"zone":      s.Zone,
		"tags":      s.Tags,
		"metadata":  s.Metadata,
		"lease":     object{"ttl_millis": s.TTL.Milliseconds()},
	}
	if len(s.ExclusiveTags) > 0 {
		fields["exclusive_tags"] = s.ExclusiveTags
	}
	return fields
}

// millis is a number of milliseconds, which JSON has as a string or a number.
type millis int64

func (m *millis) UnmarshalJSON(data []byte) error {
	n, err := strconv.ParseInt(strings.Trim(string(data), `"`), 10, 64)
	*m = millis(n)
	return err
}

func (m millis) duration() time.Duration { return time.Duration(m) * time.Millisecond }

type wireHeader struct {
	ClusterID    string `json:"cluster_id"`
	FoundingID   string `json:"founding_id"`
	NodeID       string `json:"node_id"`
	Revision     uint64 `json:",string"`
	LogIndex     uint64 `json:"log_index,string"`
	RegistryTime millis `json:"registry_time_millis"`
	Age          millis `json:"age_millis"`
}

func (h *wireHeader) cluster() string { return h.ClusterID + "@" + h.FoundingID }

type wireKey struct {
	ID string `json:"instance_id"`
}

type wireCheckStatus struct{ Status string }

type wireInstance struct {
	Spec struct {
		Key          wireKey
		Endpoints    []Endpoint
		Status, Zone string
		Weight       int
		Tags         []string
		Metadata     map[string]string
		Claims       []string `json:"exclusive_tags"`
		Checks       []wireCheckStatus
		Lease        struct {
			TTL millis `json:"ttl_millis"`
		}
	}
	LeaseID       uint64 `json:"lease_id,string"`
	Status        string
	Healthy, Held bool
	Override      *struct{}
	ModifiedAt    millis `json:"modified_at_millis"`
	Warmup        struct {
		StartedAt millis `json:"started_at_millis"`
		Duration  millis `json:"duration_millis"`
	}
}

func (w *wireInstance) decode(registryTime millis) *Instance {
	reported := Status(strings.TrimPrefix(w.Spec.Status, "REPORTED_STATUS_"))
	instance := &Instance{
		ID: w.Spec.Key.ID, Endpoints: w.Spec.Endpoints, LeaseID: w.LeaseID,
		Status: Status(strings.TrimPrefix(w.Status, "EFFECTIVE_STATUS_")), Healthy: w.Healthy, Held: w.Held,
		Weight: w.Spec.Weight, Zone: w.Spec.Zone, Tags: w.Spec.Tags, Metadata: w.Spec.Metadata,
		claims:      w.Spec.Claims,
		withdrawn:   w.Override != nil || reported == StatusStarting || reported == StatusDraining || reported == StatusOutOfService,
		ttl:         w.Spec.Lease.TTL.duration(),
		warmup:      w.Warmup.Duration.duration(),
		warmupStart: time.Now().Add(-max(0, max(w.ModifiedAt, registryTime)-w.Warmup.StartedAt).duration()),
	}
	instance.retained = w.Held && reported == StatusUp && w.Override == nil &&
		!slices.Contains(w.Spec.Checks, wireCheckStatus{"CHECK_STATUS_CRITICAL"})
	if len(instance.Endpoints) > 0 {
		instance.URI = instance.Endpoints[0].URI
	}
	return instance
}
