// The stored history of all namespaces, a service or an instance. Unlike the recent events, it is replicated and survives restarts.
import {el} from '../dom.js';
import {crashReason, dateTime, enumName, number, reason, timeZone} from '../format.js';
import {mayDiscover, mayReadHistory} from '../permissions.js';
import {changeHistoryPath, isTimeRangeEmpty} from '../polling.js';
import {changed, resource, state} from '../state.js';
import {historyDeniedNote} from './access.js';
import {badge, dash, endpointText, eventsHeader, filterField, filterTime, instanceLink, section, serviceLink, table} from './components.js';

const TONES = {REGISTERED: 'good', RECOVERED: 'good', LAPSED: 'bad', EXPIRED: 'bad', HELD: 'warn', OVERRIDDEN: 'accent'};
/** Explains the changes that the registry stores without a description. */
const DEFAULT_DETAILS = {LAPSED: 'The lease was not renewed within its TTL.', EXPIRED: 'The lease had expired.'};
const HOLD_DETAILS = new Map([['hold began', 'Started: the expired instance is retained.'], ['hold ended', 'Ended: the expired instance is no longer retained.']]);

export function historyPage() {
  return el.section(null, eventsHeader(),
      el.div({class: 'tools'}, filterField('service', 'Service', 'NAME or NAMESPACE/NAME'), filters()),
      mayReadHistory() ? changes() : historyDeniedNote('history'));
}

export function historySection() {
  if (state.catalog === null && mayDiscover()) {
    return null; // the instances above would move the section when they arrive
  }
  return section('History', '', filteredHistory());
}

/** Returns the history of the current service or instance below its filters, which `control` follows. */
export function filteredHistory(control) {
  return mayReadHistory(state.route.service) ? [el.div({class: 'tools'}, filters(), control), changes()] : [historyDeniedNote('history'), el.p({class: 'more'}, control)];
}

function filters() {
  return [
    state.route.page !== 'instance' && filterField('zone', 'In zone', 'Exact name', 'text'),
    filterTime('from', `From (${timeZone()})`),
    filterTime('until', `Until (${timeZone()})`),
  ];
}

function changes() {
  if (isTimeRangeEmpty()) {
    return el.p({class: 'notice warn'}, '“From” is later than “Until”. Choose an earlier start or a later end.');
  }
  const {value, error} = resource('changeHistory');
  return [
    error ? el.p({class: 'notice warn'}, `Failed to load the history: ${error}`) : null,
    value ? entryTable(value.entries) : error ? null : el.p({class: 'dim'}, 'Loading the history…'),
    pageButtons(value?.next_page_token),
  ];
}

/** Returns a sentence about the latest change if that change removed an instance, and otherwise ''. */
export function removalSentence(subject) {
  const last = isLoaded() && !isFiltered() && state.filter.historyPages.length === 0 ? resource('changeHistory').value?.entries[0] : undefined;
  if (last?.crashed) {
    return ` ${subject} crashed at ${when(last)}${crashReason(last.detail) && `: ${crashReason(last.detail)}`}.`;
  }
  return last && ['EXPIRED', 'DEREGISTERED'].includes(kind(last))
      ? ` ${subject} was ${reason(last.reason)}${actorOf(last) ? ` by ${actorOf(last)}` : ''} (${when(last)}).`
      : '';
}

function isFiltered() {
  return ['service', 'zone', 'from', 'until'].some(name => state.filter[name] !== '');
}

function isLoaded() {
  return resource('changeHistory').path === changeHistoryPath(state.route);
}

function entryTable(entries) {
  if (entries.length === 0) {
    return el.p({class: 'dim'}, `The history has no ${isFiltered() ? 'matching ' : ''}changes. Old ones may have been discarded.`);
  }
  const {page} = state.route;
  const columns = ['Time', page === 'history' && 'Service', page !== 'instance' && 'Instance', 'Zone', 'Address', 'Change', 'Details', 'By', {text: 'Revision', class: 'right optional'}];
  return table(columns.filter(Boolean), entries.map(row), {label: 'History'});
}

function row(entry) {
  const {page} = state.route;
  const {namespace, service} = page === 'history' ? entry : state.route;
  const key = {namespace, service, instance_id: entry.instance_id};
  return el.tr({key: `${entry.revision} ${namespace} ${service} ${entry.instance_id}`},
      el.td({class: 'number dim'}, when(entry)),
      page === 'history' && el.td({class: 'name'}, serviceLink(key)),
      page !== 'instance' && el.th({scope: 'row', class: 'name'}, instanceLink(key)),
      el.td(null, entry.zone || dash()),
      el.td({class: 'name past-address'}, entry.endpoint ? endpointText(entry.endpoint) : dash()),
      el.td(null, entry.crashed ? badge('crashed', 'bad') : badge(reason(entry.reason), TONES[kind(entry)])),
      el.td({class: 'wrap detail'}, details(entry) || dash()),
      el.td({class: 'actor', title: entry.user ? `Authorized as ${entry.caller}` : undefined},
          actorOf(entry) || 'the registry', el.span({class: 'dim'}, entry.address ? ` from ${entry.address}` : '')),
      el.td({class: 'number right dim optional'}, number(entry.revision)));
}

function details(entry) {
  return entry.crashed ? crashReason(entry.detail) : HOLD_DETAILS.get(entry.detail) || entry.detail || DEFAULT_DETAILS[kind(entry)];
}

function pageButtons(nextToken) {
  const pages = state.filter.historyPages;
  const button = (text, historyPages) => el.button({
    key: text,
    type: 'button',
    onClick: () => {
      if (isLoaded()) {
        state.filter = {...state.filter, historyPages};
        changed();
      }
    },
  }, text);
  return pages.length > 0 || nextToken ? el.p({class: 'more actions'},
      pages.length > 0 ? button('Newer changes', pages.slice(0, -1)) : null,
      nextToken ? button('Older changes', [...pages, nextToken]) : null) : null;
}

/** Returns the verified user of a JWT, or otherwise the names of the caller. */
function actorOf({user, caller}) {
  return user || caller;
}

function kind(entry) {
  return enumName(entry.reason, 'CHANGE_REASON_');
}

function when({wall_millis: millis}) {
  return millis === '0' ? 'time unknown' : dateTime(new Date(Number(millis)));
}
