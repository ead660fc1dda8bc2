// The stored history of a service or an instance. Unlike the events page, it is replicated and survives restarts.
import {el} from '../dom.js';
import {dateTime, enumName, number, reason} from '../format.js';
import {callerName, mayDiscover, mayReadHistory} from '../permissions.js';
import {changeHistoryPath} from '../polling.js';
import {changed, resource, state} from '../state.js';
import {badge, dash, instanceLink, table} from './components.js';

const TONES = {REGISTERED: 'good', RECOVERED: 'good', LAPSED: 'bad', EXPIRED: 'bad', HELD: 'warn', OVERRIDDEN: 'accent'};
/** Explains the changes that the registry stores without a description. */
const DEFAULT_DETAILS = {LAPSED: 'The lease was not renewed within its TTL.', EXPIRED: 'The lease had expired.'};

export function historySection() {
  const {namespace, service} = state.route;
  const {value, error} = resource('changeHistory');
  if (state.catalog === null && mayDiscover()) {
    return null; // the instances above would move the section when they arrive
  }
  return el.section({key: 'history'}, el.h2(null, 'History'), mayReadHistory(service) ? [
    error ? el.p({class: 'notice warn'}, `Failed to load the history: ${error}`) : null,
    value ? entryTable(value.entries) : error ? null : el.p({class: 'dim'}, 'Loading the history…'),
    pageButtons(value?.next_page_token),
  ] : el.p({class: 'dim'}, `To see the history, ${callerName()} needs both REGISTER and DISCOVER, or OPERATE, on ${namespace}/${service}.`));
}

/** Returns a sentence about the latest change if that change removed an instance, and otherwise ''. */
export function removalSentence(subject) {
  const last = isLoaded() && state.filter.historyPages.length === 0 ? resource('changeHistory').value?.entries[0] : undefined;
  return last && ['EXPIRED', 'DEREGISTERED'].includes(kind(last))
      ? ` ${subject} was ${reason(last.reason)}${last.caller ? ` by ${last.caller}` : ''} (${when(last)}).`
      : '';
}

function isLoaded() {
  return resource('changeHistory').path === changeHistoryPath(state.route);
}

function entryTable(entries) {
  if (entries.length === 0) {
    return el.p({class: 'dim'}, 'The history has no changes. Old ones may have been discarded.');
  }
  const {namespace, service, page} = state.route;
  const columns = ['Time', page === 'service' && 'Instance', 'Change', 'Details', 'By', {text: 'Revision', class: 'right'}].filter(Boolean);
  return table(columns, entries.map(entry => el.tr({key: `${entry.revision} ${entry.instance_id}`},
      el.td({class: 'number dim'}, when(entry)),
      page === 'service' ? el.th({scope: 'row', class: 'clip', title: entry.instance_id}, instanceLink({namespace, service, instance_id: entry.instance_id})) : null,
      el.td(null, badge(reason(entry.reason), TONES[kind(entry)])),
      el.td({class: 'wrap detail'}, entry.detail || DEFAULT_DETAILS[kind(entry)] || dash()),
      el.td(null, entry.caller || 'the registry', el.span({class: 'dim'}, entry.address ? ` from ${entry.address}` : '')),
      el.td({class: 'number right dim minor'}, number(entry.revision)))), {label: 'History'});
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

function kind(entry) {
  return enumName(entry.reason, 'CHANGE_REASON_');
}

function when({wall_millis: millis}) {
  return millis === '0' ? 'time unknown' : dateTime(new Date(Number(millis)));
}
