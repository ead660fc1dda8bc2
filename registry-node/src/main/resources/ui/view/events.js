// The events page: recent instance changes and cluster events.
import {el} from '../dom.js';
import {REASONS, crashReason, dateTime, number, reason} from '../format.js';
import {MAX_EVENTS, matchesName} from '../history.js';
import {to, toWith} from '../route.js';
import {PAGE_ROWS, changed, resource, state, wallNow} from '../state.js';
import {deniedNotice, partialNote} from './access.js';
import {badge, collapsible, empty, eventsHeader, filterField, filterSelect, instanceLink, namespaceField, registrationHint, statusChip,
  table} from './components.js';
import {massExpiryExtent} from './losses.js';

const TYPES = [['', 'all events'], ['cluster', 'cluster events'], ...Object.entries(REASONS)];
const TIME_RANGES = [['', 'all retained'], [900_000, 'last 15 minutes'], [3_600_000, 'last hour'], [21_600_000, 'last 6 hours'], [86_400_000, 'last 24 hours']];

/** The [text, tone, icon] of each kind of cluster event. */
const KINDS = {
  NODE_STARTED: ['started', 'info', '◔'],
  NODE_STOPPED: ['was shut down', 'info', '■'],
  NODE_LOST: ['became unreachable', 'bad', '✕'],
  NODE_BACK: ['is reachable again', 'good', '●'],
  LEADER_ELECTED: ['was elected leader', 'accent', '★'],
  LEADER_LOST: ['lost leadership', 'bad', '✕'],
  HOLD_BEGAN: ['entered self-preservation', 'warn', '▲'],
  HOLD_ENDED: ['left self-preservation', 'quiet', '○'], // not green, because its time may have run out
};

export function eventsPage() {
  const rows = (state.history?.rows ?? []).filter(isShown);
  return el.section(null,
      eventsHeader(),
      el.div({class: 'tools'}, namespaceField(), filterField('service', 'Service', 'Part, or "whole name"'), filterField('instance', 'Instance', 'Part, or "whole ID"'),
          filterSelect('reason', 'Type', TYPES), filterSelect('within', 'Time range', TIME_RANGES)),
      state.historyError ? el.p({class: 'notice warn'}, `Failed to load events: ${state.historyError}`) : null,
      deniedNotice('DISCOVER'),
      massExpiries(rows.filter(({event}) => event?.mass_expiry)),
      list(rows.filter(({event}) => !event?.mass_expiry)),
      partialNote('DISCOVER'),
      state.history?.more ? more() : null,
      state.history === null ? null : el.p({class: 'dim note'}, sourceNote(state.history)));
}

/** Lists the mass expiries separately, because each would be buried below its own instance changes. */
function massExpiries(rows) {
  const toRow = ({at, event: {mass_expiry: expiry}}) => el.tr(null,
      el.td({class: 'number dim'}, dateTime(new Date(at))),
      el.th({scope: 'row', class: 'bad-text'}, expiry.summary),
      el.td(null, massExpiryExtent(expiry)),
      el.td({class: 'right'}, el.a({href: toWith({zone: expiry.zone}, 'history')}, 'View history')));
  return rows.length > 0 && el.div({class: 'count'}, collapsible('Mass expiries', ['Start', 'Mass expiry, in any namespace', 'Extent', ''], rows, toRow));
}

function list(rows) {
  if (state.history === null) {
    return empty('Loading events…');
  }
  if (rows.length > 0) {
    return table([{text: 'Time'}, 'Subject', 'Status', 'Details', {text: 'Revision', class: 'right'}], rows.map(row), {label: 'Events'});
  }
  const {service, instance, reason: type, within} = state.filter;
  return service || instance || type || within ? empty('No events match the filter.') : empty(el.p(null, 'No events yet.'), registrationHint());
}

/** Applies the filter to cluster events. The node filters the instance changes, but only by parts of their names. */
function isShown({change, event, at}) {
  const {service, instance, reason: type, within} = state.filter;
  if (change) {
    return matchesName(service, change.key.service) && matchesName(instance, change.key.instance_id);
  }
  const [namespace, held] = event.held_service === '' ? [state.route.namespace, ''] : event.held_service.split('/');
  return (type === '' || type === 'cluster' || (type === 'HELD' && held !== '') || (type === 'LAPSED' && event.mass_expiry))
      && namespace === state.route.namespace
      && (service.trim() === '' || (held !== '' && matchesName(service, held)))
      && instance.trim() === ''
      && (within === '' || at >= wallNow() - Number(within));
}

function row({change, event, at, atMost}) {
  const when = el.td({class: 'number dim', title: atMost ? 'The exact time is unknown. The change happened at or before this time.' : undefined}, atMost ? '≤ ' : '', dateTime(new Date(at)));
  return event ? clusterRow(when, event) : changeRow(when, change);
}

function changeRow(when, change) {
  const {namespace, service, instance_id: id} = change.key;
  return el.tr({key: `${change.revision} ${service} ${id}`},
      when,
      el.th({scope: 'row', class: 'clip wide', title: `${service} / ${id}`},
          el.a({href: to('services', namespace, service)}, service), el.span({class: 'dim'}, ' / '), instanceLink(change.key)),
      el.td(null, transition(change)),
      details(change),
      el.td({class: 'number right dim minor'}, number(change.revision)));
}

function details({key, revision, reason: value, held}) {
  const crash = resource('crashes').value?.crashes.find(each => each.revision === Number(revision) && each.service === key.service && each.instance_id === key.instance_id);
  if (crash) {
    return el.td({class: 'name'}, el.b({class: 'bad-text'}, 'crashed'), crashReason(crash.detail) && `: ${crashReason(crash.detail)}`);
  }
  return el.td(null, value === 'CHANGE_REASON_HELD' && !held ? 'self-preservation ended' : reason(value));
}

function clusterRow(when, event) {
  const [text, tone, icon] = KINDS[event.kind.replace('CLUSTER_EVENT_KIND_', '')] ?? [event.kind, 'quiet', '·'];
  const [namespace, service] = event.held_service.split('/');
  return el.tr({key: `${event.kind} ${event.node_id} ${event.held_service} ${event.registry_time_millis} ${event.wall_millis}`},
      when,
      el.th({scope: 'row'}, el.span({class: `mark ${tone}-text`, 'aria-hidden': 'true'}, icon),
          event.held_service ? el.a({href: to('services', namespace, service)}, service) : `Node ${event.node_id}`, ' ', text),
      el.td(null),
      el.td({class: 'dim'}, event.term === '0' ? '' : `term ${event.term}, `, `observed by ${event.by.join(', ')}`),
      el.td(null));
}

function transition({previous_status: before, status: after}) {
  const from = isSet(before) ? statusChip(before) : null;
  const current = isSet(after) ? statusChip(after) : badge('removed');
  return from && before === after ? current : el.span({class: 'chips'}, from, from ? el.span({'aria-label': 'to', class: 'dim'}, '→') : null, current);
}

function isSet(status) {
  return Boolean(status) && status !== 'EFFECTIVE_STATUS_UNSPECIFIED';
}

function more() {
  return el.p({class: 'more'}, state.rows >= MAX_EVENTS
      ? el.span({class: 'dim'}, `Showing the latest ${number(MAX_EVENTS)} changes. Filter by service, instance or type to see older ones.`)
      : el.button({
        type: 'button',
        onClick: () => {
          state.rows = Math.min(MAX_EVENTS, state.rows + 2 * PAGE_ROWS);
          changed();
        },
      }, 'Show older events'));
}

/** Describes which nodes supplied the events, and how far back they reach. */
function sourceNote({node, oldest, nodes}) {
  const sources = nodes.map(each => `${each.node} since ${dateTime(new Date(each.since))}`).join(', ');
  return [
    node ? `Instance changes come from the memory of ${node}, starting at revision ${number(oldest)}. The stored history also has zones and addresses. ` : '',
    sources ? `Cluster events come from the memory of each node: ${sources}.` : '',
  ];
}
