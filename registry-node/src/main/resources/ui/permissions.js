// The permissions of the user. Nodes enforce them and silently filter lists; the UI uses them only to explain why data is missing.
import {resource, state} from './state.js';

/** The things that the rules of a verb name, if they are not services. */
const SUBJECTS = {LOCK: 'locks and sessions', KV_READ: 'keys', KV_WRITE: 'keys'};

/** Returns the verified user of a JWT, which may have hundreds of names, or otherwise the names of the caller. */
export function callerName() {
  return state.caller?.user || state.caller?.names.join(', ') || 'anonymous';
}

/** Returns true if the cluster enforces access control. */
export function isEnforced() {
  return state.caller?.mode === 'ACCESS_MODE_CLOSED';
}

/** Returns the user's rules that grant a verb. */
export function rulesWith(verb) {
  return (state.caller?.rules ?? []).filter(rule => rule.verbs.includes(`VERB_${verb}`));
}

/** Returns true if the user may manage tokens, which requires ADMIN even if access control is not enforced. */
export function isAdmin() {
  return rulesWith('ADMIN').length > 0;
}

/** Returns true if the user may read at least one service in any namespace. */
export function mayDiscover() {
  return !isEnforced() || rulesWith('DISCOVER').length > 0;
}

/** Returns true if the user may operate at least one service in any namespace. */
export function mayOperate() {
  return !isEnforced() || rulesWith('OPERATE').length > 0;
}

/** Returns the namespaces, or their patterns, in which the user may discover services. */
export function discoverScopes() {
  return scopesOf('DISCOVER');
}

/** Returns the namespaces, or their patterns, in which the user may read locks or keys. */
function lockAndKeyScopes() {
  return scopesOf('LOCK', 'KV_READ');
}

function scopesOf(...verbs) {
  return [...new Set(verbs.flatMap(rulesWith).map(rule => rule.namespace || 'default'))].sort();
}

/** Returns the namespaces that the node has listed for the user, and those in which a rule lets the user read locks or keys. */
export function knownNamespaces() {
  return [
    ...lockAndKeyScopes().filter(scope => !scope.endsWith('*')),
    ...resource('namespaces').value?.namespaces.map(each => each.namespace) ?? [],
    ...resource('keyStore').value?.namespaces ?? [],
    ...resource('lockNamespaces').value?.namespaces ?? [],
  ];
}

/** Returns the namespace for a URL that names none: "default", unless the user may see services, or else locks or keys, only in others. */
export function impliedNamespace() {
  const scopes = mayDiscover() ? discoverScopes() : lockAndKeyScopes();
  const candidates = ['default', ...scopes.filter(scope => !scope.endsWith('*')), ...knownNamespaces()];
  return (isEnforced() && candidates.find(namespace => scopes.some(scope => covers(scope, namespace)))) || 'default';
}

/** Returns the service patterns on which the user has a verb in a namespace, or null if the verb is unrestricted. */
export function allowedServices(verb, namespace = state.route.namespace) {
  if (!isEnforced()) {
    return null;
  }
  const patterns = rulesWith(verb).filter(rule => covers(rule.namespace || 'default', namespace)).map(rule => rule.service);
  return patterns.includes('*') ? null : [...new Set(patterns)].sort();
}

/** Describes the permission that the user lacks on a service, lock or key, or on all in a namespace. Returns '' if none is missing. */
export function missingPermission(verb, service, namespace = state.route.namespace) {
  const patterns = allowedServices(verb, namespace);
  return patterns === null || patterns.some(pattern => service === undefined || covers(pattern, service))
      ? ''
      : `${callerName()} lacks ${verb} on ${service === undefined ? `the ${SUBJECTS[verb] ?? 'services'} of namespace ${namespace}` : `${namespace}/${service}`}`;
}

/** Returns true if the user may read the stored history and the consumers of a service, or of any if none is given. */
export function mayReadHistory(service, namespace) {
  const has = verb => (service === undefined ? !isEnforced() || rulesWith(verb).length > 0 : !missingPermission(verb, service, namespace));
  return has('INSPECT') || has('OPERATE') || (has('REGISTER') && has('DISCOVER'));
}

function covers(pattern, name) {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}
