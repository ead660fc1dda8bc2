// What has happened: to instances, as the nodes keep it for watches, and to the cluster, as each node has seen it.
import {moment, number, plural, reason} from '../format.js';
import {PAST_ROWS} from '../past.js';
import {to} from '../route.js';
import {ROWS, changed, state} from '../state.js';
import {el} from '../tags.js';
import {denied, partly} from './access.js';
import {badge, empty, filterChoice, filterField, howToRegister, instanceLink, matches, namespaceField, statusChip, table} from './parts.js';

const REASONS = [['', 'anything'], ['cluster', 'nodes, leaders and holds'], ['REGISTERED', 'registered'], ['REPLACED', 'replaced'],
  ['UPDATED', 'updated'], ['LAPSED', 'lapsed'], ['RECOVERED', 'recovered'], ['DEREGISTERED', 'deregistered'], ['EXPIRED', 'expired'],
  ['OVERRIDDEN', 'overridden'], ['HELD', 'held']];
const TIMES = [['', 'as far back as is kept'], [900_000, 'the last 15 minutes'], [3_600_000, 'the last hour'], [21_600_000, 'the last 6 hours'],
  [86_400_000, 'the last day']];

/** [what happened, tone, sign] */
const KINDS = {
  NODE_STARTED: ['started', 'info', '◔'],
  NODE_LOST: ['was lost: it does not answer', 'bad', '✕'],
  NODE_BACK: ['is back', 'good', '●'],
  LEADER_ELECTED: ['leads', 'accent', '★'],
  LEADER_LOST: ['leads no more: there was no leader', 'bad', '✕'],
  HOLD_BEGAN: ['is held by the storm governor', 'warn', '▲'],
  HOLD_ENDED: ['is not held any more', 'good', '●'],
};

export function eventsPage() {
  const rows = (state.past?.rows ?? []).filter(isShown);
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Events')),
      el.div({class: 'tools'}, namespaceField(), filterField('service', 'Service', 'part of a name'), filterField('instance', 'Instance', 'part of an id'),
          filterChoice('reason', 'What', REASONS), filterChoice('within', 'When', TIMES)),
      state.pastError ? el.p({class: 'notice warn'}, `The changes cannot be read now: ${state.pastError}`) : null,
      denied('DISCOVER'),
      list(rows),
      partly('DISCOVER'),
      state.past?.more ? more() : null,
      state.past === null ? null : el.p({class: 'dim note'}, whence(state.past)));
}

function list(rows) {
  if (state.past === null) {
    return empty('Asking what has happened…');
  }
  if (rows.length > 0) {
    return table([{text: 'Time'}, 'What', 'Status', 'Why', {text: 'Revision', class: 'right'}], rows.map(row), {label: 'Events'});
  }
  const {service, instance, reason: why, within} = state.filter;
  return service || instance || why || within ? empty('Nothing matches.') : empty(el.p(null, 'Nothing has happened yet.'), howToRegister());
}

/** What the node has not chosen already: it knows nothing of what others have seen. */
function isShown({event, at}) {
  if (!event) {
    return true;
  }
  const {service, instance, reason: why, within} = state.filter;
  const [namespace, held] = event.held_service === '' ? [state.route.namespace, ''] : event.held_service.split('/');
  return (why === '' || why === 'cluster' || (why === 'HELD' && held !== ''))
      && namespace === state.route.namespace
      && (service.trim() === '' || (held !== '' && matches(service, held)))
      && instance.trim() === ''
      && (within === '' || at >= Date.now() - Number(within));
}

function row({change, event, at, atMost}) {
  const when = el.td({class: 'number dim', title: atMost ? 'at the latest: no node has seen when' : undefined}, atMost ? '≤ ' : '', moment(new Date(at)));
  return event ? clusterRow(when, event) : changeRow(when, change);
}

function changeRow(when, change) {
  const {namespace, service, instance_id: id} = change.key;
  return el.tr({key: `${change.revision} ${service} ${id}`},
      when,
      el.th({scope: 'row', class: 'clip wide', title: `${service} / ${id}`},
          el.a({href: to('services', namespace, service)}, service), el.span({class: 'dim'}, ' / '), instanceLink(change.key)),
      el.td(null, transition(change)),
      el.td(null, change.reason === 'CHANGE_REASON_HELD' && !change.held ? 'hold ended' : reason(change.reason)),
      el.td({class: 'number right dim minor'}, number(change.revision)));
}

function clusterRow(when, event) {
  const [text, tone, sign] = KINDS[event.kind.replace('CLUSTER_EVENT_KIND_', '')] ?? [event.kind, 'quiet', '·'];
  const [namespace, service] = event.held_service.split('/');
  return el.tr({key: `${event.kind} ${event.node_id} ${event.held_service} ${event.at}`, class: 'of-cluster'},
      when,
      el.th({scope: 'row'}, el.span({class: `mark ${tone}-text`, 'aria-hidden': 'true'}, sign),
          event.held_service ? el.a({href: to('services', namespace, service)}, service) : `Node ${event.node_id}`, ' ', text),
      el.td(null),
      el.td({class: 'dim'}, event.term === '0' ? '' : `term ${event.term}, `, `seen by ${event.by.join(', ')}`),
      el.td(null));
}

function transition({previous_status: before, status: after}) {
  const was = isGiven(before) ? statusChip(before) : null;
  const is = isGiven(after) ? statusChip(after) : badge('gone');
  return was && before === after ? is : el.span({class: 'chips'}, was, was ? el.span({'aria-label': 'to', class: 'dim'}, '→') : null, is);
}

function isGiven(status) {
  return Boolean(status) && status !== 'EFFECTIVE_STATUS_UNSPECIFIED';
}

function more() {
  return el.p({class: 'more'}, state.rows >= PAST_ROWS
      ? el.span({class: 'dim'}, `These are the last ${number(PAST_ROWS)}. Choose a service, an instance or a reason to see older ones.`)
      : el.button({
        type: 'button',
        onClick: () => {
          state.rows = Math.min(PAST_ROWS, state.rows + 2 * ROWS);
          changed();
        },
      }, 'Show older ones'));
}

/** Where all this is from, and where it ends. */
function whence({node, oldest, nodes}) {
  const seen = nodes.map(each => `${each.node} since ${moment(new Date(each.since))}`).join(', ');
  return [
    node ? `Changes are those that ${node} keeps in memory, from revision ${number(oldest)} on. ` : '',
    seen ? `Nodes, leaders and holds are what ${plural(nodes.length, 'node')} saw after starting, in memory as well: ${seen}.` : '',
  ];
}
