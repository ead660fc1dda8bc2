// What several pages are made of.
import {duration, reason, status} from '../format.js';
import {isClosed} from '../rights.js';
import {to} from '../route.js';
import {ROWS, baseOf, changed, registryNow, state} from '../state.js';
import {el} from '../tags.js';

/** A sign beside the name, so that colour is never all that tells. */
const SIGNS = {
  UP: ['good', '●'],
  WARN: ['warn', '▲'],
  STARTING: ['info', '◔'],
  DRAINING: ['quiet', '◑'],
  'OUT OF SERVICE': ['quiet', '○'],
  DOWN: ['bad', '✕'],
  LAPSED: ['bad', '◌'],
  PASSING: ['good', '●'],
  WARNING: ['warn', '▲'],
  CRITICAL: ['bad', '✕'],
};

export function chip(value, count) {
  const [tone, sign] = SIGNS[value] ?? ['quiet', '·'];
  return el.span({class: `chip ${tone}`}, el.span({class: 'sign', 'aria-hidden': 'true'}, sign),
      count === undefined ? null : el.b(null, count), value);
}

export const statusChip = (value, count) => chip(status(value), count);

export function badge(text, tone = 'quiet', title) {
  return el.span({class: `badge ${tone}`, title}, text);
}

/** A part of a whole, as a bar. */
export function bar(label, value, whole, tone) {
  return el.span({class: `bar ${tone}-text`, role: 'meter', 'aria-label': label, 'aria-valuemin': 0, 'aria-valuemax': whole, 'aria-valuenow': Math.round(value)},
      el.span({style: {width: `${whole === 0 ? 0 : Math.min(100, 100 * value / whole)}%`}}));
}

/** In the order of the schema. */
const STATUSES = ['UP', 'WARN', 'STARTING', 'DRAINING', 'OUT_OF_SERVICE', 'DOWN', 'LAPSED'].map(each => `EFFECTIVE_STATUS_${each}`);

/** Counts by status. */
export function statusChips(statuses) {
  return el.span({class: 'chips'}, STATUSES.filter(each => statuses[each]).map(each => statusChip(each, statuses[each])));
}

/** The same, each to be pressed: then the list has what is in that status alone. */
export function statusFilter(statuses) {
  const {status: chosen} = state.filter;
  return el.span({class: 'chips', role: 'group', 'aria-label': 'Only those in status'},
      STATUSES.filter(each => statuses[each] || each === chosen).map(each => el.button({
        type: 'button',
        class: 'chip-button',
        'aria-pressed': String(each === chosen),
        onClick: () => {
          state.filter.status = each === chosen ? '' : each;
          state.rows = ROWS;
          changed();
        },
      }, statusChip(each, statuses[each] ?? 0))));
}

/** How long ago a moment of registry time was. */
export function ago(millis) {
  const passed = registryNow() - Number(millis);
  return el.span({title: `at ${millis} ms of registry time`}, passed < 1_000 ? 'just now' : `${duration(passed)} ago`);
}

export function sinceAndWhy(instance) {
  return el.span({class: 'since'}, reason(instance.reason), el.span({class: 'dim'}, ' ', ago(instance.modified_at_millis)));
}

/** What is left of a lease; counts down between two readings. */
export function leaseLeft(instance) {
  const {namespace, service, instance_id: id} = instance.spec.key;
  if (instance.spec.lease?.no_ttl) {
    return el.span({class: 'dim'}, 'no TTL');
  }
  const lease = state.leases.service === `${namespace}/${service}` ? state.leases.byId.get(id) : undefined;
  if (status(instance.status) === 'LAPSED') {
    return el.span({class: 'lease bad-text'}, 'lapsed');
  }
  if (!lease || lease.leaseId !== instance.lease_id || lease.remainingMillis === null) {
    return el.span({class: 'dim'}, '–');
  }
  const left = Math.max(0, lease.remainingMillis - Math.max(0, registryNow() - lease.readAt));
  const ttl = Number(instance.spec.lease.ttl_millis);
  return el.span({class: 'lease'},
      bar('lease left', left, ttl, left < ttl / 3 ? 'warn' : 'good'),
      el.span({class: 'number'}, duration(left)));
}

export function endpointText({uri}, isLink) {
  return isLink
      ? el.a({href: uri, rel: 'noopener noreferrer', target: '_blank', class: 'mono'}, uri)
      : el.span({class: 'mono'}, uri);
}

export function instanceLink({namespace, service, instance_id: id}, text = id) {
  return el.a({href: to('services', namespace, service, id), class: 'mono'}, text);
}

/** The first rows of many, and a button for more. */
export function someRows(all, draw) {
  return all.slice(0, state.rows).map(draw);
}

export function moreButton(all, noun) {
  const hidden = all.length - state.rows;
  return hidden <= 0 ? null : el.p({class: 'more'},
      el.button({
        type: 'button',
        onClick: () => {
          state.rows += ROWS;
          changed();
        },
      }, `Show ${Math.min(hidden, ROWS)} more`),
      el.span({class: 'dim'}, ` ${state.rows.toLocaleString('en-US')} of ${all.length.toLocaleString('en-US')} ${noun}`));
}

/** A field that narrows a list down. */
export function filterField(name, label, placeholder) {
  return el.label({class: 'field'}, el.span({class: 'label'}, label), el.input({
    type: 'search',
    value: state.filter[name],
    placeholder,
    spellcheck: false,
    autocomplete: 'off',
    onInput: event => narrow(name, event.target.value),
  }));
}

/** The same by a choice: {value: text, …}. */
export function filterChoice(name, label, choices) {
  return el.label({class: 'field'}, el.span({class: 'label'}, label), el.select({
    name,
    value: state.filter[name],
    onChange: event => narrow(name, event.target.value),
  }, choices.map(([value, text]) => el.option({value}, text))));
}

function narrow(name, value) {
  state.filter[name] = value;
  state.rows = ROWS;
  changed();
}

/** Whether a text is within any of some others, whatever their case. */
export function matches(filter, ...texts) {
  const wanted = filter.trim().toLowerCase();
  return wanted === '' || texts.some(text => text.toLowerCase().includes(wanted));
}

/** Another namespace is another watch. Those that nobody is registered in are reached by the address bar. */
export function namespaceField() {
  const {page, namespace} = state.route;
  const known = (state.namespaces ?? []).map(each => each.namespace);
  const all = [...new Set([...known, 'default', namespace])].sort();
  return el.label({class: 'field'}, el.span({class: 'label'}, 'Namespace'), el.select({
    value: namespace,
    onChange: event => {
      location.hash = to(page, event.target.value);
    },
  }, all.map(each => el.option({value: each, selected: each === namespace}, each))));
}

/** What stands where the list would be. */
export function empty(...children) {
  return el.div({class: 'empty'}, ...children);
}

/** How to fill an empty registry, for this very node. */
export function howToRegister() {
  const home = state.members?.members.find(each => baseOf(each) === location.origin);
  const [header, option] = isClosed() ? [' -H "Authorization: Bearer $(cat FILE)"', ' --token-file FILE'] : ['', ''];
  return el.div({class: 'how'},
      el.p(null, 'Register an instance with ', el.b(null, 'curl'), ':'),
      el.pre(null, `curl ${location.origin}/register${header} -d '{"service":"orders","address":"http://10.0.0.7:8080"}'`),
      el.p(null, 'or keep one alive until you interrupt it:'),
      el.pre(null, `registryctl register orders --id o1 --endpoint http://10.0.0.7:8080 --keep-alive${option}${home ? ` --address ${home.grpc_address}` : ''}`));
}

/** Items in the order that somebody has chosen for a table; else as they are. */
export function sorted(label, columns, items) {
  const chosen = state.sort[label];
  const by = chosen && columns[chosen.column]?.by;
  return by ? [...items].sort((a, b) => compare(by(a), by(b)) * (chosen.down ? -1 : 1)) : items;
}

function compare(a, b) {
  return a === b ? 0 : a === undefined ? 1 : b === undefined ? -1 : a < b ? -1 : 1;
}

function head(label, column, i) {
  const text = column.text ?? column;
  if (!column.by) {
    return el.th({scope: 'col', class: column.class}, text);
  }
  const chosen = state.sort[label]?.column === i ? state.sort[label] : null;
  return el.th({scope: 'col', class: column.class, 'aria-sort': chosen ? (chosen.down ? 'descending' : 'ascending') : undefined},
      el.button({
        type: 'button',
        class: 'sort',
        onClick: () => {
          state.sort[label] = {column: i, down: chosen ? !chosen.down : Boolean(column.down)};
          changed();
        },
      }, text, el.span({'aria-hidden': 'true', class: 'arrow'}, chosen ? (chosen.down ? '▼' : '▲') : '')));
}

/**
 * On narrow screens each row is a card, and its cells say of what column they are. A column is a text, or {text, class, by, down}: by what to
 * sort, and whether the largest come first.
 */
export function table(columns, rows, {label, pairs = false}) {
  const names = columns.map(column => column.text ?? column);
  rows.forEach(row => row.props.children.filter(Boolean).forEach((cell, i) => {
    cell.props['data-label'] = names[i];
  }));
  return el.div({class: 'scroll'}, el.table({'aria-label': label, class: pairs ? 'pairs' : undefined},
      el.thead(null, el.tr(null, columns.map((column, i) => head(label, column, i)))),
      el.tbody(null, rows)));
}
