// The watched instances of a namespace, grouped by service and updated from watch events.

class Service {
  constructor(name) {
    this.name = name;
    this.instances = new Map();
    this.invalidate();
  }

  invalidate() {
    this.cachedCounts = null;
    this.cachedTags = null;
    this.order = null;
  }

  /** The instance and check counts, in the format of /v1/ui/unhealthy. Computed on first use after a change. */
  get counts() {
    this.cachedCounts ??= count(this.instances.values());
    return this.cachedCounts;
  }

  /** The distinct tags of all instances, sorted. */
  get tags() {
    this.cachedTags ??= [...new Set([...this.instances.values()].flatMap(({spec}) => spec.tags))].sort();
    return this.cachedTags;
  }

  /** The instances, sorted by id. */
  get sorted() {
    this.order ??= [...this.instances.values()].sort((a, b) => compare(id(a), id(b)));
    return this.order;
  }
}

export class Catalog {
  constructor() {
    this.services = new Map();
  }

  get(service, instanceId) {
    return this.services.get(service)?.instances.get(instanceId);
  }

  put(instance) {
    const service = this.modify(instance.spec.key.service);
    service.instances.set(instance.spec.key.instance_id, instance);
  }

  remove(key) {
    const service = this.modify(key.service);
    service.instances.delete(key.instance_id);
    if (service.instances.size === 0) {
      this.services.delete(key.service);
    }
  }

  /** Applies one watch event. */
  apply(event) {
    if (event.instance) {
      this.put(event.instance);
    } else {
      this.remove(event.key);
    }
  }

  modify(name) {
    let service = this.services.get(name);
    if (!service) {
      service = new Service(name);
      this.services.set(name, service);
    }
    service.invalidate();
    return service;
  }
}

/** Returns the instance and check counts of any instances. */
export function count(instances) {
  const counts = {total: 0, healthy: 0, statuses: {}, warning_checks: 0, critical_checks: 0, held: false, held_instances: 0, overridden: 0,
    revision: 0, modified_at_millis: 0, reason: ''};
  for (const instance of instances) {
    counts.total++;
    counts.healthy += instance.healthy ? 1 : 0;
    counts.held_instances += instance.held ? 1 : 0;
    counts.statuses[instance.status] = (counts.statuses[instance.status] ?? 0) + 1;
    counts.warning_checks += checksIn(instance, 'WARNING').length;
    counts.critical_checks += checksIn(instance, 'CRITICAL').length;
    counts.held ||= instance.held;
    counts.overridden += instance.override ? 1 : 0;
    if (Number(instance.modified_revision) >= counts.revision) {
      counts.revision = Number(instance.modified_revision);
      counts.modified_at_millis = Number(instance.modified_at_millis);
      counts.reason = instance.reason;
    }
  }
  return counts;
}

/** Returns the health checks of an instance that have the given status. */
export function checksIn(instance, status) {
  return instance.spec.checks.filter(check => check.status === `CHECK_STATUS_${status}`);
}

const id = instance => instance.spec.key.instance_id;

function compare(a, b) {
  return a < b ? -1 : a > b ? 1 : 0;
}
