// The front page: what is in trouble first, then the nodes and whether their states agree.
import {HOME} from '../api.js';
import {duration, number, plural} from '../format.js';
import {limitsOf} from '../rights.js';
import {to} from '../route.js';
import {baseOf, state} from '../state.js';
import {el} from '../tags.js';
import {missing} from '../verdict.js';
import {denied, partly} from './access.js';
import {askRelease} from './dialog.js';
import {badge, empty, howToRegister, sorted, table} from './parts.js';
import {inTrouble, servicesTable} from './services.js';

/** The front page has room for so many; the others are a click away. */
const WORST = 10;

/** So many log entries behind the others, a node is not just about to be compared, or to apply them. */
const FAR_BEHIND = 1_000;

export function clusterPage() {
  const {members, membersError, catalog, live} = state;
  // All at once, so that nothing moves while it loads; a catalog that does not come is said elsewhere.
  const isThere = members !== null && state.namespaces !== null && (catalog !== null || live.why !== '');
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Cluster'), members ? el.span({class: 'dim'}, members.header.cluster_id) : null),
      membersError && !live.alone ? el.p({class: 'notice bad'}, `The members cannot be read now: ${membersError}`) : null,
      isThere
          ? [tiles(members.members), denied('DISCOVER') ?? services(), partly('DISCOVER'), holds(members.members), nodes(members.members), namespaces()]
          : empty('Asking the nodes…'));
}

function tiles(members) {
  const answering = members.map(each => each.status).filter(Boolean);
  // Who leads nobody takes some time to notice.
  const leader = missing(members) > 0 ? undefined : members.find(each => each.status?.header.role === 'NODE_ROLE_LEADER');
  const newest = newestOf(answering);
  const down = members.filter(each => !each.status).map(each => each.node_id);
  const [verdict, tone, detail] = agreement(members);
  return el.dl({class: 'tiles'},
      tile('Leader', leader?.node_id ?? 'none', leader ? `term ${leader.status.term}` : 'no writes until one is elected', leader ? '' : 'bad'),
      tile('Members', `${answering.length} of ${members.length}`, down.length === 0 ? 'all answer' : downDetail(members, down),
          down.length === 0 ? '' : missing(members) > 0 ? 'bad' : 'warn'),
      tile('State', verdict, detail, tone),
      tile('Instances', number(newest.instances), `in ${plural(newest.services, 'service')}`),
      tile('Access', ...access(answering)));
}

/** [verdict, detail, tone]. Open is a choice, and the usual one on a laptop; only nodes that disagree are trouble. */
function access(statuses) {
  const open = statuses.filter(each => each.access_mode !== 'ACCESS_MODE_CLOSED').map(each => each.header.node_id);
  const wire = statuses.every(each => each.tls?.mode === 'TLS_MODE_REQUIRED') ? 'TLS only' : 'takes plaintext';
  if (open.length === 0) {
    return ['closed', `rights needed; ${wire}`];
  }
  return open.length === statuses.length ? ['open', `to everybody; ${wire}`] : ['partly open', `at ${open.join(', ')}`, 'warn'];
}

function downDetail(members, down) {
  const left = members.filter(each => each.voter && each.status).length - Math.floor(members.filter(each => each.voter).length / 2) - 1;
  return `${down.join(', ')} down${left === 0 ? '; one more stops all writes' : ''}`;
}

function tile(label, value, detail, tone = '') {
  return el.div({class: `tile ${tone}`}, el.dt(null, label), el.dd(null, el.strong(null, value), el.span({class: 'dim', title: detail}, detail)));
}

function newestOf(statuses) {
  const none = {commit_index: 0, instances: 0, services: 0, leases: 0, header: {log_index: 0}};
  return statuses.reduce((best, each) => (Number(each.commit_index) > Number(best.commit_index) ? each : best), none);
}

/** [verdict, tone, detail]: the same index must have the same digest, and the nodes' own comparisons must have found no difference. */
function agreement(members) {
  const statuses = members.map(each => each.status).filter(Boolean);
  const diverged = members.filter(each => each.status?.divergence);
  if (diverged.length > 0) {
    return ['differ', 'bad', `${diverged.map(each => each.node_id).join(', ')} from the majority`];
  }
  const digests = new Map();
  for (const {header, state_digest: digest} of statuses) {
    if ((digests.get(header.log_index) ?? digest) !== digest) {
      return ['differ', 'bad', `at log index ${header.log_index}`];
    }
    digests.set(header.log_index, digest);
  }
  const agreed = Math.max(0, ...statuses.map(each => Number(each.agreed_index)));
  return agreed === 0 ? ['new', '', 'not compared yet'] : ['agree', 'good', `at log index ${number(agreed)}`];
}

function services() {
  const {catalog} = state;
  const {namespace} = state.route;
  if (catalog === null) {
    return null;
  }
  if (catalog.services.size === 0) {
    return empty(el.p(null, `No service${limitsOf('DISCOVER') ? ' that you may see' : ''} is registered in namespace ${namespace}.`), howToRegister());
  }
  const worst = inTrouble(catalog);
  return el.section({'aria-label': 'Services in trouble'},
      el.h2(null, worst.length === 0 ? 'Services' : `${plural(worst.length, 'service')} not wholly healthy`,
          el.a({class: 'beside', href: to('services', namespace)}, `all ${number(catalog.services.size)}`)),
      worst.length === 0
          ? el.p({class: 'well'}, el.span({class: 'good-text', 'aria-hidden': 'true'}, '● '),
              `Every instance of ${plural(catalog.services.size, 'service')} in namespace ${namespace} is healthy.`)
          : servicesTable(namespace, worst, 'Services in trouble', WORST),
      worst.length > WORST ? el.p({class: 'dim note'}, `And ${number(worst.length - WORST)} more, in less trouble.`) : null);
}

const NODES = [
  {text: 'Node', by: member => member.node_id},
  {text: 'HTTP', by: member => member.http_address},
  {text: 'Role', by: member => member.status?.header.role},
  {text: 'Serving', by: member => member.status?.not_ready_reason, down: true},
  {text: 'Applied', class: 'right', by: member => member.status && Number(member.status.header.log_index)},
  {text: 'Behind', class: 'right', by: member => member.status && -Number(member.status.header.log_index)},
  {text: 'State', by: member => member.status && Number(member.status.agreed_index)},
  {text: 'Disk', by: member => member.status && Number(member.status.disk_slow_millis), down: true},
  {text: 'Uptime', class: 'right', by: member => member.status && Number(member.status.uptime_millis)},
  {text: 'Version', by: member => member.status?.version},
];

function nodes(members) {
  const commit = Number(newestOf(members.map(each => each.status).filter(Boolean)).commit_index);
  return el.section(null, el.h2(null, 'Nodes'), table(NODES, sorted('Members', NODES, members).map(member => row(member, commit, missing(members) === 0)), {label: 'Members'}));
}

function disk(status) {
  if (status.repairing) {
    return el.span({class: 'warn-text', title: 'The log was damaged. The node is restoring it from the leader.'}, '▲ repairing');
  }
  const slowMillis = Number(status.disk_slow_millis);
  return slowMillis > 0 ? el.span({class: 'warn-text'}, `▲ slow for ${duration(slowMillis)}`) : 'well';
}

function row(member, commit, canServe) {
  const {status} = member;
  const base = member.http_address === '' ? null : baseOf(member);
  const node = el.th({scope: 'row'},
      base === null || base === HOME ? el.span(null, member.node_id) : el.a({href: `${base}/ui/`, rel: 'noreferrer', title: 'this page on that node'}, member.node_id),
      base === HOME ? badge('this page', 'accent', 'this page came from here; changes are made here') : null,
      member.voter ? null : badge('no vote'));
  const address = el.td({class: 'mono dim minor'}, member.http_address || 'none');
  if (!status) {
    return el.tr({key: member.node_id, class: 'gone'}, node, address, el.td({colspan: 8}, el.span({class: 'bad-text'}, '✕ does not answer')));
  }
  const applied = Number(status.header.log_index);
  const behind = Math.max(0, commit - applied);
  return el.tr({key: member.node_id}, node, address,
      el.td(null, canServe ? roleOf(status.header.role) : el.span({class: 'dim'}, '–')),
      el.td(null, status.ready && canServe
          ? el.span({class: 'good-text'}, '● ready')
          : el.span({class: 'bad-text'}, `✕ ${status.not_ready_reason || 'no majority'}`)),
      el.td({class: 'number right minor'}, number(applied)),
      el.td({class: `number right ${behind > FAR_BEHIND ? 'warn-text' : 'dim minor'}`}, number(behind)),
      el.td({title: `digest ${status.state_digest} at log index ${number(applied)}`}, comparison(member.node_id, status)),
      el.td(null, disk(status)),
      el.td({class: 'number right minor'}, duration(Number(status.uptime_millis))),
      el.td(null, status.version, el.span({class: 'dim', title: 'feature level: how much of what its nodes understand the cluster uses'}, ` level ${level(status)}`)));
}

/** The feature level in use; a node that understands a higher one waits for the others to do so too. */
function level(status) {
  const used = status.feature_level || 1;
  const known = status.supported_feature_level || 1;
  return known > used ? `${used} of ${known}` : used;
}

function roleOf(role) {
  const text = role.replace('NODE_ROLE_', '').replaceAll('_', ' ').toLowerCase();
  return text === 'leader' ? badge(text, 'accent') : text;
}

/** Nodes are compared every few entries, and one that was busy is left out until the next time: that is no trouble. */
function comparison(nodeId, status) {
  if (status.divergence) {
    return el.span({class: 'bad-text'}, `✕ differs at ${number(status.divergence.log_index)}`);
  }
  const agreed = Number(status.agreed_index);
  const leftOut = status.not_compared.includes(nodeId) && Number(status.compared_index) - agreed > FAR_BEHIND;
  return leftOut
      ? el.span({class: 'warn-text'}, `▲ not compared since ${number(agreed)}`)
      : agreed === 0 ? el.span({class: 'dim'}, 'not compared yet') : 'agrees';
}

function holds(members) {
  const held = [...new Set(members.flatMap(each => each.status?.held_services ?? []))].sort();
  return held.length === 0 ? null : el.section(null,
      el.h2(null, 'Held by the storm governor'),
      table(['Service', 'What that means', ''], held.map(heldRow), {label: 'Services held'}));
}

function heldRow(key) {
  const [namespace, service] = key.split('/');
  return el.tr({key},
      el.th({scope: 'row'}, el.a({href: to('services', namespace, service), class: 'mono'}, key)),
      el.td(null, 'Its lapsed instances are still answered as healthy, and none is removed.'),
      el.td({class: 'right'}, el.button({type: 'button', onClick: () => askRelease(namespace, service)}, 'Release…')));
}

const NAMESPACES = [
  {text: 'Namespace', by: each => each.namespace},
  {text: 'Services', class: 'right', by: each => each.services, down: true},
  {text: 'Not wholly healthy', class: 'right', by: each => each.impaired_services, down: true},
  {text: 'Held', class: 'right', by: each => each.held_services, down: true},
  {text: 'Healthy instances', class: 'right', by: each => each.healthy / each.total},
];

function namespaces() {
  const all = state.namespaces ?? [];
  return all.length === 0 ? null : el.section(null, el.h2(null, 'Namespaces'), table(NAMESPACES, sorted('Namespaces', NAMESPACES, all).map(each =>
      el.tr({key: each.namespace},
          el.th({scope: 'row'}, el.a({href: to('services', each.namespace)}, each.namespace)),
          el.td({class: 'number right'}, number(each.services)),
          el.td({class: `number right ${each.impaired_services > 0 ? 'warn-text' : 'dim'}`}, number(each.impaired_services)),
          el.td({class: `number right ${each.held_services > 0 ? 'warn-text' : 'dim'}`}, number(each.held_services)),
          el.td({class: 'number right'}, `${number(each.healthy)} / ${number(each.total)}`))), {label: 'Namespaces'}));
}
