package registry

import (
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

const (
	maxFailures     = 5
	ejectionTime    = 10 * time.Second
	maxEjectionTime = 5 * time.Minute
	warmupSteps     = 10
)

// Choice is the instance for one call. Report the result, so that failing instances are ejected.
type Choice struct {
	*Instance
	balancer *balancer
}

// Succeeded reports that the instance responded.
func (c Choice) Succeeded() {
	b := c.balancer
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.histories[c.LeaseID].failures >= maxFailures {
		b.picker = nil
	}
	delete(b.histories, c.LeaseID)
}

// Failed reports a network error, a timeout, or an instance that is unavailable.
func (c Choice) Failed() {
	b := c.balancer
	b.mu.Lock()
	defer b.mu.Unlock()
	history := b.histories[c.LeaseID]
	if time.Now().Before(history.ejectedUntil) {
		return // the call started before the ejection
	}
	if history.failures++; history.failures >= maxFailures {
		history.ejectedUntil = time.Now().Add(min(ejectionTime<<min(history.failures-maxFailures, 10), maxEjectionTime))
		history.excludedUntil, b.picker = history.ejectedUntil, nil
	}
	b.histories[c.LeaseID] = history
}

type failureHistory struct {
	failures      int
	ejectedUntil  time.Time
	excludedUntil time.Time // later than ejectedUntil during a trial call
}

// balancer computes its candidates only after a change of the instances, ejections or warm-up steps.
type balancer struct {
	mu        sync.Mutex
	zone      string
	instances []*Instance
	histories map[uint64]failureHistory // by lease id
	stages    [][]*Instance             // the candidates, and then the fallbacks for retries
	picker    *picker
}

func (b *balancer) replace(instances []*Instance) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.instances, b.picker = instances, nil
}

func (b *balancer) known() []*Instance {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.instances
}

func (b *balancer) choose(exclude []string) (Choice, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	if b.picker == nil || now.Sub(b.picker.created) >= b.picker.validFor {
		b.selectCandidates(now)
	}
	p := b.picker
	for i := 0; len(exclude) > 0 && i < len(b.stages); i++ {
		p = newPicker(filter(b.stages[i], func(each *Instance) bool { return !slices.Contains(exclude, each.ID) }), now)
		if len(p.instances) > 0 {
			break
		}
	}
	if len(p.instances) == 0 {
		return Choice{}, false
	}
	instance := p.pick()
	if history := b.histories[instance.LeaseID]; history.failures >= maxFailures && !now.Before(history.excludedUntil) {
		history.excludedUntil = now.Add(ejectionTime) // allows only this trial call
		b.histories[instance.LeaseID], b.picker = history, nil
	}
	return Choice{instance, b}, true
}

func (b *balancer) selectCandidates(now time.Time) {
	known := filter(b.instances, func(each *Instance) bool { return each.URI != "" })
	histories := map[uint64]failureHistory{}
	for _, each := range known {
		if history, ok := b.histories[each.LeaseID]; ok {
			histories[each.LeaseID] = history
		}
	}
	eligible := trafficRule(known)
	if len(eligible) == 0 { // panic mode: a call that may fail is better than none
		eligible = filter(known, func(each *Instance) bool { return !each.withdrawn })
	}
	until := func(each *Instance) time.Time { return histories[each.LeaseID].excludedUntil }
	failing := filter(eligible, func(each *Instance) bool { return until(each).After(now) })
	slices.SortFunc(failing, func(x, y *Instance) int { return until(y).Compare(until(x)) })
	ejected := map[*Instance]bool{}
	for _, each := range failing[:min(len(failing), len(eligible)/2)] {
		ejected[each] = true
	}
	working := filter(eligible, func(each *Instance) bool { return !ejected[each] })
	nearby := filter(working, func(each *Instance) bool { return b.zone != "" && each.Zone == b.zone && each.Healthy })
	if len(nearby) == 0 {
		nearby = working
	}
	b.stages = [][]*Instance{nearby, working, eligible, filter(known, isLiveOrRetained)}
	b.histories, b.picker = histories, newPicker(nearby, now)
	if len(failing) > 0 {
		b.picker.validFor = min(b.picker.validFor, until(failing[len(failing)-1]).Sub(now))
	}
}

// picker is a weighted rotation, which is valid until the next warm-up step of one of its instances.
type picker struct {
	instances []*Instance
	bounds    []int64 // the cumulative weights
	starts    []int   // for each equal part of the total weight, the first bound in it; a pick thus takes constant time
	weighted  bool
	turn      uint32
	created   time.Time
	validFor  time.Duration
}

func newPicker(instances []*Instance, now time.Time) *picker {
	p := &picker{instances: instances, turn: rand.Uint32(), created: now, validFor: math.MaxInt64}
	var sum int64
	for _, each := range instances {
		weight := int64(each.Weight) * warmupSteps
		if elapsed := now.Sub(each.warmupStart); elapsed < each.warmup {
			length := each.warmup / (warmupSteps - 1)
			weight = int64(each.Weight) * int64(1+elapsed/length)
			p.validFor = min(p.validFor, length-elapsed%length)
		}
		sum += weight
		p.bounds = append(p.bounds, sum)
		p.weighted = p.weighted || weight != p.bounds[0]
	}
	index := 0
	for part := range int64(len(instances)) {
		index = p.search(index, int64(float64(part)/float64(len(instances))*float64(sum)))
		p.starts = append(p.starts, index)
	}
	return p
}

func (p *picker) pick() *Instance {
	p.turn++
	if !p.weighted {
		return p.instances[p.turn%uint32(len(p.instances))]
	}
	// The multiples of the golden ratio modulo 1 are evenly spread, so shares are accurate after few calls.
	_, point := math.Modf(float64(p.turn) * math.Phi)
	start, total := p.starts[int(point*float64(len(p.starts)))], p.bounds[len(p.bounds)-1]
	return p.instances[p.search(start, int64(point*float64(total)))]
}

func (p *picker) search(index int, weight int64) int {
	for p.bounds[index] <= weight {
		index++
	}
	return index
}

// trafficRule returns the live instances or, if there are none, those that self-preservation retains.
func trafficRule(instances []*Instance) []*Instance {
	candidates := filter(instances, isLiveOrRetained)
	if live := filter(candidates, func(each *Instance) bool { return !each.Held }); len(live) > 0 {
		return live
	}
	return candidates
}

func isPassing(instance *Instance) bool { return instance.Status == StatusUp }

func isLiveOrRetained(instance *Instance) bool { return instance.Healthy || instance.retained }

func filter[T any](items []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(each T) bool { return !keep(each) })
}
