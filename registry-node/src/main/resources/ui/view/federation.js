// The federation page, which lists the links to remote clusters, and the notices about them that other pages show.
import {isOutdated, reportedAge} from '../clock.js';
import {el} from '../dom.js';
import {duration, enumName, number, plural} from '../format.js';
import {mayDiscover, missingPermission} from '../permissions.js';
import {to, toWith} from '../route.js';
import {homeOf, remotes, resource, state} from '../state.js';
import {acrossNamespaces} from './access.js';
import {badge, chip, dash, empty, namespaceField, table, withResource} from './components.js';

/** Maximum number of mirrors that the warning names. */
const MAX_NAMED_MIRRORS = 3;

const ERRORS = {
  UNREACHABLE: 'Unreachable',
  TLS: 'TLS failed',
  UNAUTHENTICATED: 'Token rejected',
  'PERMISSION DENIED': 'Permission denied',
  'TOO LARGE': 'Too many instances',
  'REMOTE UNAVAILABLE': 'Remote unavailable',
  PROTOCOL: 'Protocol error',
};

const REMOTE_COLUMNS = ['Remote', {text: 'Failover order', class: 'right'}, 'Addresses', 'Mirrored namespaces', 'Home of', {text: 'Instances', class: 'right'}];
const MIRROR_COLUMNS = ['Mirror', 'State', {text: 'Age', class: 'right'}, {text: 'Round trip', class: 'right'}, {text: 'Instances', class: 'right'},
  'Connected to', 'Error'];

export function federationPage() {
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Federation'),
          resource('remotes').value && mayDiscover() ? el.p({class: 'dim'}, plural(remotes().length, 'remote cluster')) : null),
      acrossNamespaces(() => withResource('remotes', 'remote clusters', links)));
}

/** Returns a warning that names the stale mirrors and those that failed to synchronize, or null if there are none. */
export function mirrorWarning() {
  const behind = mirrors().filter(mirror => stateOf(mirror) === 'STALE' || (stateOf(mirror) === 'SYNCING' && mirror.error_message));
  if (behind.length === 0) {
    return null;
  }
  const named = behind.slice(0, MAX_NAMED_MIRRORS).map(mirror =>
    `The mirror ${nameOf(mirror)} ${stateOf(mirror) === 'STALE' ? 'is stale' : 'has never been synchronized'}. `);
  return el.p({key: 'mirrors', class: 'notice warn mirrors'},
      el.span({role: 'status'}, named, behind.length > named.length ? `${number(behind.length - named.length)} more cannot be updated. ` : null),
      state.route.page === 'federation' ? null : el.a({href: to('federation', state.route.namespace)}, 'Show the links'));
}

/** Returns the page that replaces those of a namespace whose home is a remote cluster. */
export function foreignNamespacePage() {
  const {namespace, service} = state.route;
  const {name, addresses, namespaces} = homeOf(namespace);
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, `Namespace ${namespace}`)),
      service === undefined ? el.div({class: 'tools'}, namespaceField()) : null,
      el.p({class: 'notice info'}, 'The home of this namespace is the cluster ', el.b(null, name), ', whose gRPC addresses are ',
          el.span({class: 'mono'}, addresses.join(', ')), '. To make changes, open the UI of that cluster. ',
          namespaces.includes(namespace)
              ? el.a({href: toMirror(name, namespace, service)}, 'Browse the mirror')
              : 'This cluster has no mirror of the namespace.'));
}

/** Returns the URL fragment of a mirror, or of one of its services. */
export function toMirror(cluster, namespace, service) {
  return toWith(service === undefined ? {cluster} : {cluster, service}, 'federation', namespace);
}

function mirrors() {
  return remotes().flatMap(each => each.mirrors.map(mirror => ({...mirror, remote: each.remote.name})));
}

/** A mirror that was fresh may have become stale since its state was last loaded. */
function stateOf(mirror) {
  const reported = enumName(mirror.state, 'MIRROR_STATE_');
  return reported === 'FRESH' && isOutdated('remotes') ? 'UNKNOWN' : reported;
}

/** Returns the number of instances in the mirrors. It is omitted if it would include instances that the user may not see. */
function instanceCount(own, suffix = '') {
  return own.some(mirror => missingPermission('DISCOVER', '*', mirror.namespace))
      ? el.span({class: 'dim', title: 'You may see only some of the mirrored services.'}, 'not permitted')
      : number(own.reduce((sum, mirror) => sum + mirror.instances, 0)) + suffix;
}

const nameOf = mirror => `${mirror.remote}/${mirror.namespace}`;

function links({header, remotes: all}) {
  if (all.length === 0) {
    return empty(el.p(null, 'This cluster has no links to remote clusters.'),
        el.div({class: 'hint'},
            el.p(null, 'Create an invitation in the remote cluster:'),
            el.pre(null, `registryctl federation invite ${header.cluster_id} --namespace default --out invitation.json`),
            el.p(null, 'Then connect this cluster to it:'),
            el.pre(null, 'registryctl federation connect --invitation invitation.json')));
  }
  const rows = mirrors().map(mirrorRow);
  return [
    table(REMOTE_COLUMNS, all.map(remoteRow), {label: 'Remote clusters'}),
    el.h2(null, 'Mirrors', el.span({class: 'heading-note dim'}, `on ${header.node_id}; each node has its own`)),
    rows.length === 0 ? empty('No namespace is mirrored.') : table(MIRROR_COLUMNS, rows, {label: 'Mirrors'}),
  ];
}

function remoteRow({remote, mirrors: own}, index) {
  return el.tr({key: remote.name},
      el.th({scope: 'row'}, remote.name, badge(remote.tls ? 'TLS' : 'plaintext')),
      el.td({class: 'number right', title: `Priority ${remote.priority}`}, index + 1),
      el.td({class: 'wrap mono'}, remote.addresses.join(', ')),
      namespacesCell(remote.namespaces, namespace => toMirror(remote.name, namespace)),
      namespacesCell(remote.home_namespaces, namespace => to('services', namespace)),
      el.td({class: 'number right'}, instanceCount(own, remote.max_instances > 0 ? ` of at most ${number(remote.max_instances)}` : '')));
}

function namespacesCell(namespaces, toHref) {
  return el.td({class: 'wrap'}, namespaces.length === 0 ? dash()
      : el.span(null, namespaces.map((namespace, i) => [i > 0 ? ', ' : '', el.a({href: toHref(namespace)}, namespace)])));
}

function mirrorRow(mirror) {
  const isSynchronized = stateOf(mirror) !== 'SYNCING';
  return el.tr({key: nameOf(mirror)},
      el.th({scope: 'row', title: isSynchronized ? `Cluster id ${mirror.cluster_id}, revision ${number(mirror.revision)}` : undefined},
          el.a({href: toMirror(mirror.remote, mirror.namespace)}, nameOf(mirror))),
      el.td(null, chip(stateOf(mirror))),
      el.td({class: `number right ${stateOf(mirror) === 'STALE' ? 'warn-text' : ''}`},
          !isSynchronized ? dash() : mirror.age_millis === undefined ? 'unknown' : duration(reportedAge('remotes', mirror.age_millis))),
      el.td({class: 'number right minor'}, mirror.round_trip_millis === undefined ? dash() : `${number(mirror.round_trip_millis)} ms`),
      el.td({class: 'number right'}, isSynchronized ? instanceCount([mirror]) : dash()),
      el.td({class: 'mono minor'}, mirror.address || dash()),
      el.td({class: 'wrap'}, mirror.error_message
          ? el.span(null, el.b({class: 'bad-text'}, `${ERRORS[enumName(mirror.error, 'MIRROR_ERROR_')] ?? 'Error'}: `), mirror.error_message)
          : dash()));
}
