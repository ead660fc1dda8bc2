// The cluster page: a summary, charts, the nodes, the read replicas and the namespaces.
import {ORIGIN} from '../api.js';
import {el} from '../dom.js';
import {duration, number, plural} from '../format.js';
import {mayDiscover, missingPermission} from '../permissions.js';
import {votersMissing} from '../quorum.js';
import {to} from '../route.js';
import {hasLoaded, originOf, resource, state} from '../state.js';
import {charts} from './charts.js';
import {badge, chip, dash, empty, sorted, table} from './components.js';

/** A node that lags by more than this many log entries is highlighted. A smaller lag is normal. */
const MAX_NORMAL_LAG = 1_000;

export function clusterPage() {
  const {members, membersError, connection} = state;
  // Renders all sections at once, so that the layout does not shift while they load.
  const isLoaded = members !== null && (!mayDiscover() || hasLoaded('namespaces'));
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Cluster'), members ? el.span({class: 'dim'}, members.header.cluster_id) : null),
      membersError && !connection.allUnreachable ? el.p({class: 'notice bad'}, `Failed to load the members: ${membersError}`) : null,
      isLoaded ? content(members.members) : empty('Loading the cluster status…'));
}

/** If the members cannot be reloaded, their last status says nothing about the present. */
function content(members) {
  return state.membersError
      ? [el.dl({class: 'tiles'}, ['Leader', 'Members', 'State'].map(label => tile(label, 'unknown', 'the status cannot be loaded'))), charts(), lastKnownNodes(members)]
      : [tiles(members), charts(), nodes(members), readReplicas(members), namespaces()];
}

function tiles(members) {
  const statuses = members.map(each => each.status).filter(Boolean);
  const hasMajority = votersMissing(members) === 0;
  // A leader that has lost its majority reports the role LEADER until it notices.
  const leader = hasMajority ? members.find(each => each.status?.header.role === 'NODE_ROLE_LEADER') : undefined;
  const newest = newestOf(statuses);
  const down = members.filter(each => !each.status).map(each => each.node_id);
  const stalled = stalledMembers(members);
  const unhealthy = down.length + stalled.length;
  return el.dl({class: 'tiles'},
      tile('Leader', leader?.node_id ?? 'none', leader ? `term ${leader.status.term}` : 'writes are unavailable', leader ? '' : 'bad'),
      tile('Members', `${members.length - unhealthy} of ${members.length}`, unhealthy === 0 ? 'all reachable' : unhealthyDetail(members, down, stalled),
          unhealthy === 0 ? '' : hasMajority ? 'warn' : 'bad'),
      tile('State', ...consistency(members)),
      tile('Instances', number(newest.instances), `in ${plural(newest.services, 'service')}${missingPermission('DISCOVER', '*', '*') && ' of the whole cluster'}`),
      tile('Access control', ...accessControl(statuses)));
}

/** Returns [value, detail, tone]. Disabled access control is a valid choice, so only nodes that disagree cause a warning. */
function accessControl(statuses) {
  const open = statuses.filter(each => each.access_mode !== 'ACCESS_MODE_CLOSED').map(each => each.header.node_id);
  const transport = statuses.every(each => each.tls?.mode === 'TLS_MODE_REQUIRED') ? 'TLS required' : 'plaintext allowed';
  if (open.length === 0) {
    return ['enforced', transport];
  }
  return open.length === statuses.length ? ['not enforced', transport] : ['partly enforced', `not on ${open.join(', ')}`, 'warn'];
}

/** Returns the ids of the members that respond, but acknowledge no log entries of the latest leader. */
function stalledMembers(members) {
  const reachable = members.filter(each => each.status);
  const term = Math.max(...reachable.map(each => Number(each.status.term)));
  const stalled = reachable.flatMap(({status}) => (Number(status.term) === term ? status.stalled_members ?? [] : []));
  return reachable.map(each => each.node_id).filter(id => stalled.includes(id));
}

function unhealthyDetail(members, down, stalled) {
  const voters = members.filter(each => each.voter);
  const spare = voters.filter(each => each.status).length - stalled.length - Math.floor(voters.length / 2) - 1;
  return [
    down.length > 0 && `${down.join(', ')} unreachable`,
    stalled.length > 0 && `${stalled.join(', ')} stalled`,
    spare === 0 && 'another failure stops writes',
  ].filter(Boolean).join('; ');
}

function tile(label, value, detail, tone = '') {
  return el.div({class: `tile ${tone}`}, el.dt(null, label), el.dd(null, el.strong(null, value), el.span({class: 'dim', title: detail}, detail)));
}

function newestOf(statuses) {
  const none = {commit_index: 0, instances: 0, services: 0};
  return statuses.reduce((best, each) => (Number(each.commit_index) > Number(best.commit_index) ? each : best), none);
}

/** Returns [value, detail, tone]. The state is consistent if no node reports a divergence, and equal log indexes have equal digests. */
function consistency(members) {
  const statuses = members.map(each => each.status).filter(Boolean);
  const diverged = members.filter(each => each.status?.divergence);
  if (diverged.length > 0) {
    return ['diverged', `on ${diverged.map(each => each.node_id).join(', ')}`, 'bad'];
  }
  const digests = new Map();
  for (const {header, state_digest: digest} of statuses) {
    if ((digests.get(header.log_index) ?? digest) !== digest) {
      return ['diverged', `at log index ${header.log_index}`, 'bad'];
    }
    digests.set(header.log_index, digest);
  }
  const verified = Math.max(0, ...statuses.map(each => Number(each.agreed_index)));
  return verified === 0 ? ['not checked', 'first consistency check pending'] : ['consistent', `checked at log index ${number(verified)}`, 'good'];
}

/** Describes the problems of the registry's own nodes. */
export function nodeProblems() {
  if (state.membersError) {
    return ['the status of the nodes cannot be loaded'];
  }
  const members = state.members?.members ?? [];
  const {replicas, shortage} = replicaSet(members);
  const notReady = replicas.filter(each => !each.ready).length;
  const [verdict, where] = consistency(members);
  const stalled = stalledMembers(members);
  return [
    ...members.map(({node_id: id, status}) => (!status ? `node ${id} is unreachable`
        : !status.ready ? `node ${id} is not ready (${status.not_ready_reason})`
        : status.repairing ? `node ${id} is repairing its log`
        : stalled.includes(id) ? `node ${id} acknowledges no log entries`
        : Number(status.disk_slow_millis) > 0 && `node ${id} has a slow disk`)),
    verdict === 'diverged' && `the state has diverged ${where}`,
    shortage || (notReady > 0 && `${plural(notReady, 'read replica')} ${notReady === 1 ? 'is' : 'are'} not ready`),
  ].filter(Boolean);
}

const NODE_COLUMNS = [
  {text: 'Node', by: member => member.node_id},
  {text: 'HTTP address', by: member => member.http_address},
  {text: 'Role', by: member => member.status?.header.role},
  {text: 'Status', by: member => member.status?.not_ready_reason, descending: true},
  {text: 'Applied index', class: 'right', by: member => member.status && Number(member.status.header.log_index)},
  {text: 'Lag', class: 'right', by: member => member.status && -Number(member.status.header.log_index)},
  {text: 'Consistency', by: member => member.status && Number(member.status.agreed_index)},
  {text: 'Disk', by: member => member.status && Number(member.status.disk_slow_millis), descending: true},
  {text: 'Uptime', class: 'right', by: member => member.status && Number(member.status.uptime_millis)},
  {text: 'Version', by: member => member.status?.version},
];

function nodes(members) {
  const commitIndex = Number(newestOf(members.map(each => each.status).filter(Boolean)).commit_index);
  const stalled = stalledMembers(members);
  const rows = sorted('Members', NODE_COLUMNS, members)
      .map(member => nodeRow(member, commitIndex, votersMissing(members) === 0, stalled.includes(member.node_id)));
  return el.section(null, el.h2(null, 'Nodes'), table(NODE_COLUMNS, rows, {label: 'Members'}));
}

function lastKnownNodes(members) {
  const rows = members.map(member => el.tr({key: member.node_id}, nodeCells(member), el.td(null, chip('UNKNOWN'))));
  return el.section(null, el.h2(null, 'Nodes'), table(['Node', 'HTTP address', 'Status'], rows, {label: 'Members'}));
}

/** Returns the cells with the name and the address of a node. */
function nodeCells(member) {
  const origin = member.http_address === '' ? null : originOf(member);
  const node = el.th({scope: 'row'},
      origin === null || origin === ORIGIN
          ? el.span(null, member.node_id)
          : el.a({href: `${origin}/ui/`, rel: 'noreferrer', title: 'Open the UI on this node'}, member.node_id),
      origin === ORIGIN ? badge('this node', 'accent', 'This node served the page.') : null,
      member.voter ? null : badge('non-voter'));
  return [node, el.td({class: 'mono dim minor'}, member.http_address || 'none')];
}

function nodeRow(member, commitIndex, hasMajority, isStalled) {
  const {status} = member;
  const [node, address] = nodeCells(member);
  if (!status) {
    return el.tr({key: member.node_id, class: 'unreachable'}, node, address, el.td(null, dash()), el.td({colspan: 7}, el.span({class: 'bad-text'}, '✕ unreachable')));
  }
  const applied = Number(status.header.log_index);
  const lag = Math.max(0, commitIndex - applied);
  return el.tr({key: member.node_id}, node, address,
      el.td(null, hasMajority ? role(status.header.role) : dash()),
      el.td({class: status.ready ? undefined : 'wrap'}, status.ready && hasMajority && !isStalled
          ? el.span({class: 'good-text'}, '● ready')
          : el.span({class: 'bad-text'}, `✕ ${status.not_ready_reason || (hasMajority ? 'acknowledges no entries' : 'no majority')}`)),
      el.td({class: 'number right minor'}, number(applied)),
      el.td({class: `number right ${lag > MAX_NORMAL_LAG ? 'warn-text' : 'dim minor'}`}, number(lag)),
      el.td({title: `State digest ${status.state_digest} at log index ${number(applied)}`}, consistencyStatus(member.node_id, status)),
      el.td(null, diskStatus(status)),
      el.td({class: 'number right minor'}, duration(Number(status.uptime_millis))),
      el.td(null, status.version, el.span({class: 'dim'}, ` feature level ${featureLevel(status)}`)));
}

function diskStatus(status) {
  if (status.repairing) {
    return el.span({class: 'warn-text', title: 'The log was damaged. The node is restoring it from the leader.'}, '▲ repairing');
  }
  const slowMillis = Number(status.disk_slow_millis);
  return slowMillis > 0 ? el.span({class: 'warn-text'}, `▲ slow for ${duration(slowMillis)}`) : 'OK';
}

/** Returns the feature level in use, and the highest one that the node supports if that is higher. */
function featureLevel(status) {
  const used = status.feature_level;
  const supported = status.supported_feature_level;
  return supported > used ? `${used} of ${supported}` : used;
}

function role(value) {
  const text = value.replace('NODE_ROLE_', '').replaceAll('_', ' ').toLowerCase();
  return text === 'leader' ? badge(text, 'accent') : text;
}

/** Returns the result of a node's last consistency check. A busy node may skip a check, so only a long gap causes a warning. */
function consistencyStatus(nodeId, status) {
  if (status.divergence) {
    return el.span({class: 'bad-text'}, `✕ diverged at index ${number(status.divergence.log_index)}`);
  }
  const verified = Number(status.agreed_index);
  const isOverdue = status.not_compared.includes(nodeId) && Number(status.compared_index) - verified > MAX_NORMAL_LAG;
  return isOverdue
      ? el.span({class: 'warn-text'}, `▲ not checked since index ${number(verified)}`)
      : verified === 0 ? el.span({class: 'dim'}, 'not checked yet') : 'consistent';
}

/** Returns the read replicas as the leader sees them, or else as another voter does. `shortage` is a sentence if too few are ready. */
function replicaSet(members) {
  // A deposed leader has an older term.
  const statuses = members.filter(each => each.voter && each.status).map(each => each.status).sort((a, b) => Number(b.term) - Number(a.term));
  const {replicas = [], min_ready_replicas: minReady = 0} = statuses.find(each => each.header.role === 'NODE_ROLE_LEADER') ?? statuses[0] ?? {};
  const ready = replicas.filter(each => each.ready).length;
  return {replicas, ready, minReady, shortage: ready < minReady ? `too few read replicas are ready (${ready}, but replicas.min-ready is ${minReady})` : ''};
}

const REPLICA_COLUMNS = [
  {text: 'Replica', by: each => each.node_id},
  {text: 'HTTP address', by: each => each.http_address},
  {text: 'Status', by: each => each.not_ready_reason, descending: true},
  {text: 'Source', by: each => each.source_id},
  {text: 'Lag', class: 'right', by: each => Number(each.lag_entries), descending: true},
  {text: 'Data age', class: 'right', by: each => Number(each.age_millis ?? Infinity), descending: true},
  {text: 'Connections', class: 'right', by: each => each.connections, descending: true},
  {text: 'Watches', class: 'right', by: each => each.watches, descending: true},
  {text: 'Version', by: each => each.version},
];

function readReplicas(members) {
  const {replicas, ready, minReady, shortage} = replicaSet(members);
  if (replicas.length === 0 && minReady === 0) {
    return null;
  }
  const label = 'Read replicas';
  return el.section(null,
      el.h2(null, label, el.span({class: 'heading-note dim'}, `${ready} of ${replicas.length} ready`, minReady > 0 ? `, ${minReady} required` : null)),
      shortage ? el.p({class: 'notice bad'}, `Too few replicas are ready. The leader suspends lease expiry ${ready === 0 ? 'until one is' : 'for up to five minutes'}.`) : null,
      replicas.length > 0 ? table(REPLICA_COLUMNS, sorted(label, REPLICA_COLUMNS, replicas).map(replicaRow), {label}) : null);
}

function replicaRow(replica) {
  // A replica that has stopped reporting has neither a source nor an age, and its last figures are outdated.
  const hasAge = replica.age_millis !== undefined;
  const figure = (value, tone = '') => (hasAge || replica.source_id
      ? el.td({class: `number right ${tone}`}, number(value))
      : el.td({class: 'right minor'}, dash()));
  return el.tr({key: replica.node_id},
      el.th({scope: 'row', class: 'name'}, el.span(null, replica.node_id),
          replica.node_id === state.members.header.node_id ? badge('this node', 'accent', 'This page reads from this replica.') : null),
      el.td({class: 'mono dim minor'}, replica.http_address || 'none'),
      el.td({class: replica.ready ? undefined : 'wrap'},
          replica.ready ? el.span({class: 'good-text'}, '● ready') : el.span({class: 'bad-text'}, `✕ ${replica.not_ready_reason}`)),
      el.td(null, replica.source_id || dash()),
      figure(replica.lag_entries, Number(replica.lag_entries) > MAX_NORMAL_LAG ? 'warn-text' : 'dim'),
      el.td({class: 'number right'}, hasAge ? duration(Number(replica.age_millis)) : dash()),
      figure(replica.connections),
      figure(replica.watches),
      el.td(null, replica.version));
}

const NAMESPACE_COLUMNS = [
  {text: 'Namespace', by: each => each.namespace},
  {text: 'Services', class: 'right', by: each => each.services, descending: true},
  {text: 'With unavailable instances', class: 'right', by: each => each.impaired_services, descending: true},
  {text: 'In self-preservation', class: 'right', by: each => each.held_services, descending: true},
  {text: 'Healthy instances', class: 'right', by: each => each.healthy / each.total},
];

function namespaces() {
  const all = (resource('namespaces').value?.namespaces ?? []).filter(each => each.total > 0);
  const note = el.span({class: 'heading-note dim'}, 'registered instances only; the ', el.a({href: to('overview')}, 'overview'), ' also counts the removed ones');
  return all.length === 0 ? null : el.section(null, el.h2(null, 'Namespaces', note), table(NAMESPACE_COLUMNS, sorted('Namespaces', NAMESPACE_COLUMNS, all).map(each =>
      el.tr({key: each.namespace},
          el.th({scope: 'row'}, el.a({href: to('services', each.namespace)}, each.namespace)),
          el.td({class: 'number right'}, number(each.services)),
          el.td({class: `number right ${each.impaired_services > 0 ? 'warn-text' : 'dim'}`}, number(each.impaired_services)),
          el.td({class: `number right ${each.held_services > 0 ? 'warn-text' : 'dim'}`}, number(each.held_services)),
          el.td({class: 'number right'}, `${number(each.healthy)} / ${number(each.total)}`))), {label: 'Namespaces'}));
}
