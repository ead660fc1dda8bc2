'use strict';

// Decodes the server-sent events of a watch, and applies them to a copy of a service.
const {passing} = require('./balancer');
const {INTERNAL, decodeInstance, withoutExclusiveTags} = require('./model');
const {append} = require('./transport');

const RETENTION_WITHOUT_TTL_MS = 300_000;

async function* readEvents(response, onData) {
  let event = {event: '', id: '', data: ''};
  let rest = '';
  for await (const chunk of response) {
    onData();
    const lines = chunk.split('\n');
    lines[0] = append(rest, lines[0]);
    rest = lines.pop();
    for (const line of lines.map((text) => text.trimEnd())) {
      const [, name, value] = /^(event|id|data): ?(.*)/s.exec(line) ?? [];
      if (name) event[name] = name === 'data' ? append(event.data, value) : value;
      if (line) continue;
      yield event;
      event = {event: '', id: '', data: ''};
    }
  }
}

/** The instances of a service at one position of a watch. */
class Replica {
  position = '';
  instances = new Map();
  elsewhere = ''; // the services of that name, if this one has been missing since the snapshot
  /** @type {any[][]} The messages of an incomplete snapshot or change. */
  parts = [];
  #selective;
  #cluster = '';
  #revision = 0n;
  #retained = new Map(); // the deadlines of instances that are missing after a data loss

  constructor(passingOnly, selective) {
    this.#selective = selective;
    this.passingOnly = passingOnly;
  }

  sorted() {
    const instances = [...this.instances.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
    return this.passingOnly ? passing(instances) : instances;
  }

  /** Returns true if the message completes an update. */
  apply(kind, message, position) {
    if (kind === 'resync') this.parts = [];
    if (kind === 'snapshot' || kind === 'changes') this.parts.push(message.instances ?? message.events);
    if (kind === 'synced') this.#applySnapshot(message);
    else if (kind === 'changes' && !message.continues) this.#applyChanges(message.to_revision);
    else if (kind !== 'bookmark' || this.parts.length) return false;
    this.parts = [];
    this.position = position || this.position;
    return true;
  }

  /** Drops the retained instances that have had time to register again. Returns true if there were any. */
  expire() {
    const expired = [...this.#retained].filter(([, deadline]) => deadline <= performance.now());
    for (const [id] of expired) {
      this.#retained.delete(id);
      this.instances.delete(id);
    }
    return expired.length > 0;
  }

  #applySnapshot({header, services}) {
    this.elsewhere = services?.[0]?.other_namespaces?.map((namespace) => `${namespace}/${services[0].service}`).join(', ') ?? '';
    const current = new Map(this.parts.flat().map((data) => [data.spec.key.instance_id, decodeInstance(data, header)]));
    const cluster = `${header.cluster_id}@${header.founding_id}`;
    const dataLost = cluster !== this.#cluster || BigInt(header.revision) < this.#revision;
    for (const [id, instance] of this.instances) {
      if (current.has(id)) this.#retained.delete(id);
      else if (this.#retained.has(id)) current.set(id, instance);
      else if (dataLost && !this.passingOnly) {
        // Another instance may get its exclusive tags, and a selector may have matched one of them.
        const former = withoutExclusiveTags(instance);
        if (this.#selective && former.tags.length < instance.tags.length) continue;
        this.#retained.set(id, performance.now() + (instance[INTERNAL].ttlMs || RETENTION_WITHOUT_TTL_MS));
        current.set(id, former);
      }
    }
    this.instances = current;
    this.#cluster = cluster;
    this.#revision = BigInt(header.revision);
  }

  #applyChanges(revision) {
    for (const {kind, key, instance} of this.parts.flat()) {
      this.#retained.delete(key.instance_id);
      if (kind === 'WATCH_EVENT_KIND_LEFT') this.instances.delete(key.instance_id);
      else if (instance) this.instances.set(key.instance_id, decodeInstance(instance));
    }
    this.#revision = BigInt(revision);
    this.elsewhere = '';
  }
}

module.exports = {Replica, readEvents};
