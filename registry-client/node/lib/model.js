'use strict';

// The values that the library accepts and returns, and their JSON encoding.
const {inspect} = require('./builtins').util;

const STATUSES = ['STARTING', 'UP', 'DOWN', 'OUT_OF_SERVICE', 'DRAINING'];

/** The key of an instance's fields that are not part of the API. */
const INTERNAL = Symbol('internal');

class RegistryError extends Error {
  name = 'RegistryError';

  constructor(reason, detail, status = 0, retryAfterMs = 0) {
    super(`${reason}: ${detail}`);
    this.reason = reason;
    this.status = status;
    this.retryAfterMs = retryAfterMs;
    const full = reason === 'TOO_MANY_INSTANCES' || reason === 'REGISTRY_FULL';
    this.transient = !full && ([0, 408, 429].includes(status) || status >= 500);
  }
}

function check(valid, name, value, expected) {
  if (!valid) throw new TypeError(`${name}: ${inspect(value)} (expected: ${expected})`);
}

function checkName(name, value, min = 1, max = 255) {
  const valid = typeof value === 'string' && /^[\w.-]*$/.test(value) && value.length >= min && value.length <= max;
  check(valid, name, value, `${min} to ${max} characters of A-Z a-z 0-9 . _ -`);
}

/** Returns the namespace and the name of SERVICE or NAMESPACE/SERVICE. */
function splitService(service, defaultNamespace = 'default') {
  const [, namespace = defaultNamespace, name = service] = /^(.*?)\/(.*)$/s.exec(typeof service === 'string' ? service : '') ?? [];
  checkName('service', namespace);
  checkName('service', name);
  return {namespace, name};
}

function checkRange(name, value, min, max) {
  check(Number.isInteger(value) && value >= min && value <= max, name, value, `an integer from ${min} to ${max}`);
}

function checkKeys(name, object, known) {
  check(isRecord(object), name, object, 'an object');
  for (const key of Object.keys(object)) check(known.includes(key), name, key, `one of ${known.join(', ')}`);
}

const isRecord = (value) => typeof value === 'object' && value !== null && !(Symbol.iterator in value);
const isWord = (value, max) => typeof value === 'string' && /^[!-~]+$/.test(value) && value.length <= max;

function parseUrl(name, value) {
  check(isWord(value, 2048) && URL.canParse(value) && new URL(value).host, name, value, 'SCHEME://HOST:PORT');
  return new URL(value);
}

/** Validates a specification, and returns its JSON. */
function encodeSpec(spec) {
  checkKeys('spec', spec, ['service', 'uri', 'id', 'status', 'weight', 'zone', 'tags', 'exclusiveTags', 'metadata', 'endpoints', 'ttlMs', 'warmupMs']);
  splitService(spec.service);
  const url = parseUrl('uri', spec.uri);
  check(!['0.0.0.0', '[::]', 'undefined'].includes(url.hostname), 'uri', spec.uri, 'an address that callers can reach');
  const address = /\/\/(?:[^/?#]*@)?([^/?#]+)/.exec(spec.uri)?.[1]; // url.host omits a default port
  check(address, 'uri', spec.uri, 'SCHEME://HOST:PORT');
  const {id = address, status = 'UP', weight = 100, zone = '', tags = [], metadata = {}, endpoints = {}} = spec;
  const {ttlMs = 15_000, warmupMs = 0, exclusiveTags = []} = spec;
  check(isWord(id, 255), 'id', id, '1 to 255 visible ASCII characters');
  check(STATUSES.includes(status), 'status', status, STATUSES.join(', '));
  checkRange('weight', weight, 1, 1_000_000);
  checkName('zone', zone, 0, 64);
  checkRange('ttlMs', ttlMs, 1000, 86_400_000);
  checkRange('warmupMs', warmupMs, 0, 3_600_000);
  check(Array.isArray(tags) && tags.length <= 64 && tags.every((tag) => isWord(tag, 128)), 'tags', tags, 'up to 64 words');
  const validClaims = Array.isArray(exclusiveTags) && exclusiveTags.every((tag) => isWord(tag, 63) && /^[a-z0-9_-]+$/.test(tag));
  check(validClaims && exclusiveTags.length <= 8, 'exclusiveTags', exclusiveTags, 'up to 8 words of a-z 0-9 _ -');
  check(isRecord(endpoints), 'endpoints', endpoints, 'an object');
  for (const [name, uri] of Object.entries(endpoints)) {
    checkName('endpoints', name, 1, 64);
    parseUrl('endpoints', uri);
  }
  check(isRecord(metadata), 'metadata', metadata, 'an object');
  const entries = Object.entries({...metadata, ...(warmupMs && {'registry-warmup-millis': String(warmupMs)})});
  for (const [key, value] of entries) {
    check(isWord(key, 128) && typeof value === 'string', 'metadata', key, 'a word with a string as its value');
  }
  const fits = entries.length <= 64 && Buffer.byteLength(entries.flat().join('')) <= 8192;
  check(fits, 'metadata', Object.keys(metadata), 'at most 64 entries and 8192 bytes');
  return {
    key: {instance_id: id},
    endpoints: [{uri: spec.uri}, ...Object.entries(endpoints).map(([name, uri]) => ({name, uri}))],
    status: `REPORTED_STATUS_${status}`,
    weight,
    zone,
    tags: [...tags],
    ...(exclusiveTags.length && {exclusive_tags: [...exclusiveTags]}),
    metadata: Object.fromEntries(entries),
    lease: {ttl_millis: ttlMs},
  };
}

function decodeInstance(data, header) {
  const {spec, warmup} = data;
  const registryTime = Math.max(data.modified_at_millis, header?.registry_time_millis ?? 0);
  const instance = {
    id: spec.key.instance_id,
    uri: spec.endpoints[0]?.uri ?? '',
    endpoints: spec.endpoints,
    status: data.status.replace('EFFECTIVE_STATUS_', ''),
    healthy: data.healthy,
    held: data.held,
    weight: spec.weight,
    zone: spec.zone,
    tags: spec.tags,
    metadata: spec.metadata,
    leaseId: data.lease_id,
  };
  const value = {
    claims: spec.exclusive_tags ?? [], // it holds those that are among its tags
    ttlMs: Number(spec.lease.ttl_millis ?? 0),
    withdrawn: Boolean(data.override) || /STARTING|DRAINING|OUT_OF_SERVICE/.test(spec.status),
    retained: data.held && spec.status === 'REPORTED_STATUS_UP' && !data.override
      && !spec.checks?.some((each) => each.status === 'CHECK_STATUS_CRITICAL'),
    warmupMs: Number(warmup?.duration_millis ?? 0),
    warmupStart: performance.now() - Math.max(0, registryTime - (warmup?.started_at_millis ?? 0)),
  };
  return seal(instance, value);
}

const seal = (instance, value) => Object.freeze(Object.defineProperty(instance, INTERNAL, {value}));

function withoutExclusiveTags(instance) {
  return seal({...instance, tags: instance.tags.filter((tag) => !instance[INTERNAL].claims.includes(tag))}, instance[INTERNAL]);
}

module.exports = {INTERNAL, RegistryError, check, checkKeys, checkName, decodeInstance, encodeSpec, isWord, parseUrl, splitService, withoutExclusiveTags};
