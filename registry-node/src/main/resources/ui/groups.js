// Groups of instances, which are the scopes of overrides. A group has a `namespace`, which is '*' for all, and any of the CRITERIA.
import {missingPermission} from './permissions.js';

const CRITERIA = ['service', 'instance_id', 'zone', 'host', 'selector'];
const SELECTOR_WORD = /^(?:(?![,()=!"])[!-~])+$/;

/** Returns the group of a status override. */
export function groupOf({instance, service, zone, group}) {
  const scope = instance ?? service ?? zone ?? group;
  return toGroup(scope.all_namespaces ? {...scope, namespace: '*'} : scope);
}

/** Extracts a group from form values. */
export function toGroup(values, criteria = CRITERIA) {
  return Object.fromEntries(['namespace', ...criteria].map(name => [name, values[name]?.trim()]).filter(([, value]) => value));
}

/** Converts a group to the InstanceGroup of the API. */
export function toMessage({namespace, ...criteria}) {
  return namespace === '*' ? {...criteria, all_namespaces: true} : {...criteria, namespace};
}

export function kindOf(group) {
  return group.instance_id ? 'instance' : ['host', 'zone', 'selector'].find(name => group[name]) ?? 'service';
}

/** Describes a group without its namespace, such as "zone eu-1c" or "service payments where version=2". */
export function nameOf(group) {
  const names = ['service', 'zone', 'host'].filter(name => group[name]).map(name => `${name} ${group[name]}`).join(', ');
  return group.instance_id || `${names || 'instances'}${group.selector ? ` where ${group.selector}` : ''}`;
}

export function fullNameOf(group) {
  const {namespace, service, instance_id: id} = group;
  return id ? `${namespace}/${service}/${id}` : `${nameOf(group)} in ${namespace === '*' ? 'all namespaces' : `namespace ${namespace}`}`;
}

/** Returns the one of the overrides that has exactly this group. */
export function overrideOf(group, overrides) {
  const keyOf = each => fullNameOf({...each, host: each.host && canonicalHost(each.host)});
  return overrides.find(each => keyOf(groupOf(each)) === keyOf(group));
}

/** Returns a form in which hosts can be compared. An override has an IPv6 address in full, whereas an endpoint has it as it was registered. */
export function canonicalHost(host) {
  const plain = host.replace(/^\[|\]$|\.$/g, '').replace(/^::ffff:(?=.*\.)/i, '');
  return URL.parse(`http://[${plain}]`)?.hostname ?? plain.toLowerCase();
}

/** Returns the permission that the user lacks to change the overrides of a group, or ''. */
export function cannotOperate({namespace, service}) {
  return missingPermission('OPERATE', service || '*', namespace);
}

/** Returns the name of a metadata key in selectors, or null if a selector cannot name it. */
export function selectorName(key) {
  return SELECTOR_WORD.test(key) ? key.replace(/^(?=zone$|metadata\.)/, 'metadata.') : null;
}

/** Returns the selector for one value, in the canonical form in which nodes list it. */
export function selectorFor(name, value) {
  return `${name}=${SELECTOR_WORD.test(value) ? value : `"${value.replace(/["\\]/g, '\\$&')}"`}`;
}
