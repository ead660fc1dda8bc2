'use strict';

// Chooses instances by the traffic rule, outlier ejection, zone, weight and warm-up.
const {randomInt} = require('./builtins').crypto;
const {INTERNAL} = require('./model');

const MAX_FAILURES = 5;
const EJECTION_MS = 10_000;
const MAX_EJECTION_MS = 300_000;
const WARMUP_STEPS = 10;
const GOLDEN_RATIO = 0.618033988749895; // its multiples modulo 1 are evenly spread, so shares are accurate after few calls

const firstNonEmpty = (...lists) => lists.find((list) => list.length) ?? [];

const isLiveOrRetained = (instance) => instance.healthy || instance[INTERNAL].retained;

const passing = (instances) => instances.filter((each) => each.status === 'UP');

/** Returns the live instances or, if there are none, those that self-preservation retains. */
function trafficRule(instances) {
  const candidates = instances.filter(isLiveOrRetained);
  return firstNonEmpty(candidates.filter((each) => !each.held), candidates);
}

/** A weighted rotation, which is valid until the next warm-up step of one of its instances. */
class Picker {
  validUntil = Infinity;
  #instances;
  #bounds; // the cumulative weights, scaled to end at the number of instances
  #starts; // for each integer, the first bound above it, so that a pick takes constant time on average
  #turn = randomInt(2 ** 20);

  constructor(instances, now) {
    this.#instances = instances;
    const weights = instances.map((each) => each.weight * this.#warmupStep(each[INTERNAL], now));
    if (new Set(weights).size <= 1) return;
    const total = weights.reduce((a, b) => a + b);
    let sum = 0;
    this.#bounds = weights.map((weight) => ((sum += weight) / total) * weights.length);
    let index = 0;
    this.#starts = weights.map((_, point) => (index = this.#search(index, point)));
  }

  pick() {
    this.#turn = (this.#turn + 1) % 2 ** 30;
    if (!this.#bounds) return this.#instances[this.#turn % this.#instances.length];
    const point = ((this.#turn * GOLDEN_RATIO) % 1) * this.#instances.length;
    return this.#instances[this.#search(this.#starts[Math.floor(point)], point)];
  }

  #search(index, point) {
    while (this.#bounds[index] <= point) index++;
    return index;
  }

  #warmupStep({warmupStart, warmupMs}, now) {
    if (now >= warmupStart + warmupMs) return WARMUP_STEPS;
    const length = warmupMs / (WARMUP_STEPS - 1);
    const step = 1 + Math.floor((now - warmupStart) / length);
    this.validUntil = Math.min(this.validUntil, warmupStart + step * length);
    return step;
  }
}

/** The candidates are computed only after a change of the instances, ejections or warm-up steps. */
class Balancer {
  /** @type {import('..').Instance[]} */
  instances = [];
  #zone;
  #histories = new Map(); // the failures since the last success, by lease id
  #stages; // the candidates, and then the fallbacks for retries
  #picker;

  constructor(zone) {
    this.#zone = zone;
  }

  replace(instances) {
    this.instances = instances;
    this.#picker = undefined;
  }

  choose(exclude) {
    const now = performance.now();
    if (!this.#picker || now >= this.#picker.validUntil) this.#select(now);
    const untried = (stage) => stage.filter((each) => !exclude.includes(each.id));
    const instance = (exclude.length ? new Picker(firstNonEmpty(...this.#stages.map(untried)), now) : this.#picker).pick();
    if (!instance) return undefined;
    const history = this.#histories.size ? this.#histories.get(instance.leaseId) : undefined;
    if (history?.failures >= MAX_FAILURES && now >= history.excludedUntil) {
      history.excludedUntil = now + EJECTION_MS; // allows only this trial call
      this.#picker = undefined;
    }
    return {instance, succeeded: () => this.#succeeded(instance), failed: () => this.#failed(instance)};
  }

  #succeeded(instance) {
    if (!this.#histories.size) return;
    const {leaseId} = instance;
    if (this.#histories.get(leaseId)?.failures >= MAX_FAILURES) this.#picker = undefined;
    this.#histories.delete(leaseId);
  }

  #failed({leaseId}) {
    const now = performance.now();
    const history = this.#histories.get(leaseId) ?? {failures: 0, ejectedUntil: 0, excludedUntil: 0};
    this.#histories.set(leaseId, history);
    if (now < history.ejectedUntil) return; // the call started before the ejection
    if (++history.failures < MAX_FAILURES) return;
    history.ejectedUntil = now + Math.min(EJECTION_MS * 2 ** (history.failures - MAX_FAILURES), MAX_EJECTION_MS);
    history.excludedUntil = history.ejectedUntil;
    this.#picker = undefined;
  }

  #select(now) {
    const known = this.instances.filter((each) => each.uri);
    const leases = new Set(known.map((each) => each.leaseId));
    this.#histories = new Map([...this.#histories].filter(([lease]) => leases.has(lease)));
    // Panic mode: if no instance is healthy, a call that may fail is better than none.
    const eligible = firstNonEmpty(trafficRule(known), known.filter((each) => !each[INTERNAL].withdrawn));
    const until = (instance) => this.#histories.get(instance.leaseId)?.excludedUntil ?? 0;
    const failing = eligible.filter((each) => until(each) > now).sort((a, b) => until(b) - until(a));
    const ejected = new Set(failing.slice(0, eligible.length >> 1));
    const working = eligible.filter((each) => !ejected.has(each));
    const nearby = firstNonEmpty(working.filter((each) => this.#zone && each.zone === this.#zone && each.healthy), working);
    this.#stages = [nearby, working, eligible, known.filter(isLiveOrRetained)];
    this.#picker = new Picker(nearby, now);
    if (failing.length) this.#picker.validUntil = Math.min(this.#picker.validUntil, until(failing.at(-1)));
  }
}

module.exports = {Balancer, passing, trafficRule};
