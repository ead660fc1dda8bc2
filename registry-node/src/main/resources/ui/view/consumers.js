// The clients that watch a service or have recently read it, on any node.
import {isOutdated, reportedAge} from '../clock.js';
import {el} from '../dom.js';
import {duration, enumName, number} from '../format.js';
import {mayReadHistory} from '../permissions.js';
import {toWith} from '../route.js';
import {resource, wallNow} from '../state.js';
import {historyDeniedNote} from './access.js';
import {age, badge, collapsible, dash, section, withResource} from './components.js';
import {servicesOnHost} from './hosts.js';
import {moreResults} from './search.js';

const COLUMNS = ['Service', 'Caller', 'Address', 'Protocol', 'Last use', 'Nodes'];
const PROTOCOLS = {grpc: 'gRPC', rest: 'REST', sse: 'SSE', simple: 'simple HTTP', consul: 'Consul', eureka: 'Eureka', dns: 'DNS', xds: 'xDS', prometheus: 'Prometheus'};
const NODE_PROBLEMS = {
  UNREACHABLE: 'did not respond',
  OVERFLOWED: 'has reached its memory limit for consumers',
  UNSUPPORTED: 'runs a release that records no consumers',
};

export function consumersSection(service) {
  const {value} = resource('consumers');
  return section('Consumers', value ? `current watchers, and readers of the last ${duration(Number(value.retention_millis))}` : '',
      mayReadHistory(service) ? withResource('consumers', 'consumers', lists) : historyDeniedNote('consumers', service));
}

function lists({consumers, nodes, retention_millis: retention, next_page_token: more}) {
  const byName = consumers.filter(each => !each.whole_namespace);
  const possible = consumers.filter(each => each.whole_namespace);
  const incomplete = nodes.filter(each => statusOf(each) !== 'COMPLETE');
  const restarted = nodes.filter(each => statusOf(each) === 'COMPLETE' && Number(each.recorded_millis) < Number(retention));
  return [
    incomplete.length > 0 && el.p({class: 'notice warn'}, el.b(null, 'Consumers may be missing: '),
        incomplete.map(each => `${each.node_id} ${NODE_PROBLEMS[statusOf(each)] ?? 'sent an incomplete list'}`).join('; '), '.'),
    byName.length > 0 ? collapsible('Consumers', COLUMNS, byName, row) : el.p({class: 'dim'}, 'No client is known to have requested this service by name.'),
    possible.length > 0 && [
      el.p({class: 'dim note count'}, 'These clients fetch the whole namespace, so they may use this service:'),
      collapsible('Consumers of the namespace', COLUMNS, possible, row),
    ],
    moreResults(more !== '', 'consumers'),
    restarted.length > 0 && el.p({class: 'dim note'}, 'A node records consumers only since its start: ',
        restarted.map(each => `${each.node_id} for ${duration(Number(each.recorded_millis))}`).join(', '), '.'),
  ];
}

function statusOf(node) {
  return enumName(node.status, 'CONSUMER_NODE_STATUS_');
}

function row({reported_service: reported, caller, address, protocol, cluster, open_watches: watches, idle_millis: idle, node_ids: nodes}) {
  const host = resource('consumerHosts').value?.hosts.find(each => each.host === address);
  return el.tr({key: `${caller} ${address} ${protocol} ${cluster} ${reported}`},
      el.th({scope: 'row', class: 'name'}, reported ? [reported, badge('self-reported', 'quiet', 'The client sent this name. The registry has not verified it.')]
          : host ? [servicesOnHost(host), badge('same address', 'quiet', 'The client sent no name. These services have an endpoint at its address.')] : dash()),
      el.td({class: 'name'}, caller),
      el.td(null, address ? el.a({href: toWith({host: address}, 'hosts'), class: 'mono'}, address) : dash()),
      el.td(null, PROTOCOLS[protocol] ?? protocol, cluster ? badge(`mirror of ${cluster}`) : null),
      el.td({class: 'number'}, watches > 0 && !isOutdated('consumers')
          ? badge(watches > 1 ? `watching (${number(watches)})` : 'watching', 'accent')
          : age(wallNow() - reportedAge('consumers', idle))),
      el.td({class: 'dim'}, nodes.join(', ')));
}
