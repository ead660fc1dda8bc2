package registry

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"slices"
	"strings"
	"time"
)

const retentionWithoutTTL = 5 * time.Minute

type event struct{ kind, id, data string }

// readEvents passes server-sent events to handle until it or the stream fails.
func readEvents(stream io.Reader, handle func(event) error) error {
	lines := bufio.NewScanner(stream)
	lines.Buffer(nil, maxMessageBytes)
	var e event
	for lines.Scan() && len(e.data) <= maxMessageBytes {
		name, value, colon := strings.Cut(lines.Text(), ":")
		switch value = strings.TrimPrefix(value, " "); {
		case name == "event":
			e.kind = value
		case name == "id":
			e.id = value
		case name == "data":
			e.data += value
		case name == "" && !colon:
			if err := handle(e); err != nil {
				return err
			}
			e = event{}
		}
	}
	return cmp.Or(lines.Err(), errors.New("the watch was closed"))
}

// watchMessage has the fields of all kinds of messages.
type watchMessage struct {
	Header          wireHeader
	ReconnectSpread millis `json:"reconnect_spread_millis"`
	ToRevision      uint64 `json:"to_revision,string"`
	Continues       bool
	Instances       []wireInstance
	Events          []struct {
		Kind     string
		Key      wireKey
		Instance *wireInstance
	}
	Services [1]struct {
		Service         string
		OtherNamespaces []string `json:"other_namespaces"`
	}
}

// elsewhere names the services that have the name of a missing one.
func (m *watchMessage) elsewhere() string {
	var names []string
	for _, namespace := range m.Services[0].OtherNamespaces {
		names = append(names, namespace+"/"+m.Services[0].Service)
	}
	if len(names) == 0 {
		return ""
	}
	return "; a service of that name exists in another namespace: " + strings.Join(names, ", ")
}

// replica has the instances of a service at one position of a watch. Only the view's goroutine uses it.
type replica struct {
	query             Query // never changes
	position, cluster string
	revision          uint64
	instances         map[string]*Instance
	retained          map[string]time.Time // the deadlines of instances that are missing after a data loss
	parts             []*watchMessage      // of an incomplete snapshot or change
}

// apply reports whether the message completes an update.
func (r *replica) apply(e event, message *watchMessage) bool {
	if e.kind == "resync" {
		r.parts = nil
	} else if e.kind == "snapshot" || e.kind == "changes" {
		r.parts = append(r.parts, message)
	}
	switch {
	case e.kind == "synced":
		r.applySnapshot(message.Header)
	case e.kind == "changes" && !message.Continues:
		r.applyChanges()
	case e.kind != "bookmark" || len(r.parts) > 0:
		return false
	}
	r.parts, r.position = nil, cmp.Or(e.id, r.position)
	return true
}

// expire drops the retained instances that have had time to register again, and reports whether there were any.
func (r *replica) expire() (dropped bool) {
	for id, deadline := range r.retained {
		if time.Now().After(deadline) {
			delete(r.retained, id)
			delete(r.instances, id)
			dropped = true
		}
	}
	return dropped
}

func (r *replica) sorted() []*Instance {
	instances := make([]*Instance, 0, len(r.instances))
	for _, each := range r.instances {
		if !r.query.PassingOnly || isPassing(each) {
			instances = append(instances, each)
		}
	}
	slices.SortFunc(instances, func(x, y *Instance) int { return cmp.Compare(x.ID, y.ID) })
	return instances
}

func (r *replica) applySnapshot(header wireHeader) {
	current, retained := map[string]*Instance{}, map[string]time.Time{}
	for _, part := range r.parts {
		for _, each := range part.Instances {
			current[each.Spec.Key.ID] = each.decode(header.RegistryTime)
		}
	}
	cluster := header.cluster()
	dataLost := cluster != r.cluster || header.Revision < r.revision
	for id, each := range r.instances {
		if deadline, ok := r.retained[id]; current[id] == nil && (ok || dataLost) && !r.query.PassingOnly {
			// Another instance may get its exclusive tags, and a selector may have matched one of them.
			former := *each
			former.Tags = filter(each.Tags, func(tag string) bool { return !slices.Contains(each.claims, tag) })
			if len(former.Tags) == len(each.Tags) || strings.TrimSpace(r.query.Selector) == "" {
				current[id], retained[id] = &former, cmp.Or(deadline, time.Now().Add(cmp.Or(each.ttl, retentionWithoutTTL)))
			}
		}
	}
	r.instances, r.retained, r.cluster, r.revision = current, retained, cluster, header.Revision
}

func (r *replica) applyChanges() {
	for _, part := range r.parts {
		for _, change := range part.Events {
			delete(r.retained, change.Key.ID)
			if change.Kind == "WATCH_EVENT_KIND_LEFT" {
				delete(r.instances, change.Key.ID)
			} else if change.Instance != nil {
				r.instances[change.Key.ID] = change.Instance.decode(0)
			}
		}
		r.revision = part.ToRevision
	}
}
