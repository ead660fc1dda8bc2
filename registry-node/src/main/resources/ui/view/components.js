// Components that several pages share.
import {wallTimeOf} from '../clock.js';
import {el} from '../dom.js';
import {dateTime, duration, isWebAddress, number, plural, reason, status, withOffset, withoutOffset} from '../format.js';
import {isEnforced, knownNamespaces} from '../permissions.js';
import {currentWith, paramsWith, to, toTab} from '../route.js';
import {PAGE_ROWS, changed, originOf, registryNow, remotes, resource, state, wallNow} from '../state.js';

/** The [tone, icon, tooltip] of each instance, check and mirror status. The icon distinguishes them without relying on color. */
const STATUS_STYLES = {
  UP: ['good', '●'],
  WARN: ['warn', '▲', 'A health check reports a warning. The instance still receives traffic.'],
  STARTING: ['info', '◔'],
  DRAINING: ['quiet', '◑'],
  'OUT OF SERVICE': ['quiet', '○'],
  DOWN: ['bad', '✕'],
  LAPSED: ['bad', '◌', 'The lease has expired.'],
  HELD: ['warn', '◌', 'The lease has expired, but self-preservation retains the instance.'],
  REMOVED: ['bad', '✕', 'Lost in the last hour, removed by the registry, and not replaced.'],
  PASSING: ['good', '●'],
  WARNING: ['warn', '▲'],
  CRITICAL: ['critical', '✕'],
  FRESH: ['good', '●'],
  STALE: ['warn', '▲', 'The mirror is older than federation.stale-after, or its age is unknown. It is still served.'],
  UNKNOWN: ['quiet', '?', 'This page cannot load the current state.'],
  SYNCING: ['info', '◔', 'The mirror has never been synchronized, so it cannot be read.'],
};

const STATUSES = ['UP', 'WARN', 'STARTING', 'DRAINING', 'OUT_OF_SERVICE', 'DOWN', 'LAPSED', 'HELD'].map(each => `EFFECTIVE_STATUS_${each}`);

/** Number of rows that a table shows until the user expands it, if it shares the page with others. */
const COLLAPSED_ROWS = 8;
const EVENT_TABS = {events: 'Recent events', history: 'Stored history', losses: 'Lost instances'};

export function chip(value, count) {
  const [tone, icon, title] = STATUS_STYLES[value] ?? ['quiet', '·'];
  return el.span({class: `chip ${tone}`, title}, el.span({class: 'icon', 'aria-hidden': 'true'}, icon),
      count === undefined ? null : el.b(null, number(count)), value);
}

export const statusChip = (value, count) => chip(status(value), count);

/** Returns the status of an instance. Unlike the API, all pages distinguish HELD from LAPSED. */
export function shownStatus({status: value, held}) {
  return held && value === 'EFFECTIVE_STATUS_LAPSED' ? 'EFFECTIVE_STATUS_HELD' : value;
}

/** Returns the number of instances by `shownStatus`. */
export function shownStatuses({statuses, held_instances: held = 0}) {
  return {...statuses, EFFECTIVE_STATUS_LAPSED: (statuses.EFFECTIVE_STATUS_LAPSED ?? 0) - held, EFFECTIVE_STATUS_HELD: held};
}

/** Returns a button. If there is a reason why it is `denied`, it is disabled and has that tooltip. */
export function actionButton(text, {label, denied}, onClick) {
  return el.button({type: 'button', 'aria-label': label, disabled: Boolean(denied), title: denied || undefined, onClick}, text);
}

export function badge(text, tone = 'quiet', title) {
  return el.span({class: `badge ${tone}`, title}, text);
}

export function selfPreservationBadge() {
  return badge('self-preservation', 'warn', 'Many leases expired at once, so lookups still return the expired instances.');
}

/** Returns separate badges for the numbers of critical and warning health checks. */
export function checkBadges({critical_checks: critical, warning_checks: warning}, criticalTitle, warningTitle) {
  return [
    critical > 0 ? badge(`✕ ${plural(critical, 'critical check')}`, 'critical', criticalTitle) : null,
    warning > 0 ? badge(`▲ ${plural(warning, 'warning')}`, 'warn', warningTitle) : null,
  ];
}

/** Returns a horizontal bar that shows `value` as a fraction of `max`. */
export function meter(label, value, max, tone) {
  return el.span({class: `bar ${tone}-text`, role: 'meter', 'aria-label': label, 'aria-valuemin': 0, 'aria-valuemax': max, 'aria-valuenow': Math.round(value)},
      el.span({style: {width: `${max === 0 ? 0 : Math.min(100, 100 * value / max)}%`}}));
}

/**
 * Returns three table cells for a group of instances: the healthy and registered counts, a bar, and the counts by status. The bar and the
 * statuses include the lost instances that were removed.
 */
export function healthCells(counts) {
  const {total, healthy, removed = 0} = counts;
  const statuses = shownStatuses(counts);
  const tone = healthy === 0 ? 'bad' : statuses.EFFECTIVE_STATUS_UP === total + removed ? 'good' : 'warn';
  return [
    el.td({class: `number right ${healthy < Math.max(1, total + removed) ? `${tone}-text` : ''}`}, `${number(healthy)} / ${number(total)}`),
    el.td({class: 'minor'}, meter('healthy instances', healthy, total + removed, tone)),
    el.td(null,
        el.span({class: 'chips'}, STATUSES.filter(each => statuses[each]).map(each => statusChip(each, statuses[each])),
            removed > 0 && chip('REMOVED', removed)),
        total === 0 && badge('no instances left', 'critical'),
        checkBadges({...counts, warning_checks: statuses.EFFECTIVE_STATUS_WARN ? 0 : counts.warning_checks})), // WARN already shows warnings
  ];
}

/** Returns the counts by status as toggle buttons that filter the list. */
export function statusFilter(statuses) {
  const selected = `EFFECTIVE_STATUS_${state.filter.status}`;
  return el.span({class: 'chips', role: 'group', 'aria-label': 'Filter by status'},
      STATUSES.filter(each => statuses[each] || each === selected).map(each => el.button({
        type: 'button',
        class: 'chip-button',
        'aria-pressed': String(each === selected),
        onClick: () => setFilter('status', each === selected ? '' : each.replace('EFFECTIVE_STATUS_', '')),
      }, statusChip(each, statuses[each] ?? 0))));
}

/** Formats a wall-clock time relative to now. If `atMost` is set, the event may have been earlier. All ages on the pages come from here. */
export function age(unixMillis, {atMost = false, note = ''} = {}) {
  const elapsed = wallNow() - unixMillis;
  const title = [note, `${atMost ? 'At or before ' : ''}${dateTime(new Date(Number(unixMillis)))}`].filter(Boolean).join(': ');
  return el.span({class: 'ago', title}, atMost ? '≥ ' : '', elapsed < 1_000 && !atMost ? 'just now' : `${duration(elapsed)} ago`);
}

/** Formats a registry time relative to now. */
export function ago(registryMillis, note) {
  const {at, atMost} = wallTimeOf(Number(registryMillis));
  return age(at, {atMost, note});
}

/** Formats a wall-clock time with its age. */
export function pointInTime(unixMillis) {
  return el.span({class: 'number'}, dateTime(new Date(Number(unixMillis))), el.span({class: 'dim'}, ' (', age(unixMillis), ')'));
}

/** Describes the last change of an instance or a service. For a service, that may be the removal of an instance. */
export function lastChange({reason: value, modified_at_millis: modifiedAt, modified_at_unix_millis: storedAt, removal}) {
  const at = removal?.at_unix_millis ?? storedAt;
  return el.span({class: 'nowrap'}, removal?.crashed ? 'crashed' : reason(removal?.reason ?? value), el.span({class: 'dim'}, ' ', at ? age(at) : ago(modifiedAt)));
}

/** Returns a badge for each exclusive tag that an instance holds. */
export function holderBadges({tags, exclusive_tags: claimed = []}) {
  return claimed.filter(tag => tags.includes(tag)).map(tag => badge(`★ ${tag}`, 'accent', `This instance holds the exclusive tag ${tag}.`));
}

/** Returns the badges of all tags of an instance. The exclusive ones come first, including those that it only claims. */
export function tagBadges(spec) {
  const {tags, exclusive_tags: claimed = []} = spec;
  return [
    ...holderBadges(spec),
    ...claimed.filter(tag => !tags.includes(tag)).map(tag => badge(`claims ${tag}`, 'quiet', `This instance does not hold the exclusive tag ${tag}.`)),
    ...tags.filter(tag => !claimed.includes(tag)).map(tag => badge(tag)),
  ];
}

/** Returns the remaining time of a lease, which counts down between two polls. */
export function leaseRemaining(instance) {
  const {namespace, service, instance_id: id} = instance.spec.key;
  if (instance.spec.lease?.no_ttl) {
    return el.span({class: 'dim'}, 'no TTL');
  }
  const lease = state.leases.service === `${namespace}/${service}` ? state.leases.byId.get(id) : undefined;
  if (status(instance.status) === 'LAPSED') {
    return el.span({class: 'lease bad-text'}, 'expired');
  }
  if (!lease || lease.leaseId !== instance.lease_id || lease.remainingMillis === null) {
    return dash();
  }
  const remaining = Math.max(0, lease.remainingMillis - Math.max(0, registryNow() - lease.readAt));
  const ttl = Number(instance.spec.lease.ttl_millis);
  return el.span({class: 'lease'},
      meter('remaining lease time', remaining, ttl, remaining < ttl / 3 ? 'warn' : 'good'),
      el.span({class: 'number'}, duration(remaining)));
}

/** Returns the placeholder for a missing value. */
export function dash() {
  return el.span({class: 'dim'}, '–');
}

/** Returns an endpoint address, as a link only if its scheme is HTTP or HTTPS. */
export function endpointText(uri) {
  return isWebAddress(uri)
      ? el.a({href: uri, rel: 'noopener noreferrer', target: '_blank', class: 'mono'}, uri)
      : el.span({class: 'mono'}, uri);
}

export function instanceLink({namespace, service, instance_id: id}) {
  return el.a({href: to('services', namespace, service, id), class: 'mono'}, id);
}

/** Returns the name of a service, with its namespace unless that is the default one. */
export function serviceName({namespace, service}) {
  return namespace === 'default' ? service : `${namespace}/${service}`;
}

export function serviceLink(key, tab = 'instances') {
  return el.a({href: toTab(key, tab)}, serviceName(key));
}

export function section(title, note, ...children) {
  return el.section({key: title}, el.h2(null, title, note ? el.span({class: 'heading-note dim'}, note) : null), ...children);
}

/** Returns links to sibling pages, from [page, title] pairs. */
export function tabs(pages) {
  return el.nav({class: 'tabs', 'aria-label': 'Lists'}, pages.map(([page, title]) =>
    el.a({href: to(page, state.route.namespace), 'aria-current': page === state.route.page ? 'page' : undefined}, title)));
}

export function eventsHeader() {
  return el.header({class: 'page'}, el.h1({tabindex: -1}, 'Events'), tabs(Object.entries(EVENT_TABS)));
}

/** Returns a table that shows only its first rows until the user expands it. `footer` follows the whole table. */
export function collapsible(label, columns, items, toRow, footer = null) {
  const isCollapsed = items.length > COLLAPSED_ROWS && !state.filter.expanded.includes(label);
  return [
    table(columns, (isCollapsed ? items.slice(0, COLLAPSED_ROWS) : items).map(toRow), {label}),
    isCollapsed ? el.p({class: 'more'}, el.button({type: 'button', 'aria-label': `Show more: ${label}`, onClick: () => toggleExpanded(label)}, 'Show more')) : footer,
  ];
}

export function toggleExpanded(name) {
  const {expanded} = state.filter;
  state.filter.expanded = expanded.includes(name) ? expanded.filter(each => each !== name) : [...expanded, name];
  changed();
}

/** Returns the rows of the items that are currently shown. */
export function visibleRows(items, toRow) {
  return items.slice(0, state.rows).map(toRow);
}

/** Returns a button that shows more rows, or null if all `total` rows are shown. */
export function moreButton(total, noun) {
  const hidden = total - state.rows;
  return hidden <= 0 ? null : el.p({class: 'more'},
      el.button({type: 'button', onClick: showMore}, `Show ${Math.min(hidden, PAGE_ROWS)} more`),
      el.span({class: 'dim'}, ` ${number(state.rows)} of ${number(total)} ${noun}`));
}

/** Returns the links to the first and the next page of a list that the node pages, or null if it has only one page. */
export function pageLinks(params, nextToken) {
  const {after} = state.route.params;
  return after || nextToken ? el.p({class: 'more actions'},
      after ? el.a({class: 'button', href: currentWith(params)}, 'First page') : null,
      nextToken ? el.a({class: 'button', href: currentWith({...params, after: nextToken})}, 'Next page') : null) : null;
}

export function showMore() {
  state.rows += PAGE_ROWS;
  changed();
}

export function field(label, input) {
  return el.label({class: 'field'}, el.span({class: 'label'}, label), input);
}

/** Returns a form field with a drop-down list of [value, text] options. */
export function selectField(label, name, options, selected) {
  return field(label, el.select({name}, options.map(([value, text]) => el.option({value, selected: value === selected}, text))));
}

/** Returns a text field that is bound to `state.filter[name]`. */
export function filterField(name, label, placeholder, type = 'search') {
  return field(label, el.input({
    type,
    value: state.filter[name],
    placeholder,
    spellcheck: false,
    autocomplete: 'off',
    onInput: event => setFilter(name, event.target.value),
  }));
}

/** Returns a field for a date and time in the displayed time zone that is bound to `state.filter[name]`. */
export function filterTime(name, label) {
  return field(label, el.input({
    type: 'datetime-local',
    max: '9999-12-31T23:59', // otherwise the year takes six digits
    value: withoutOffset(state.filter[name]),
    onInput: event => setFilter(name, withOffset(event.target.value)),
  }));
}

/** Returns a drop-down list of [value, text] options that is bound to `state.filter[name]`. */
export function filterSelect(name, label, options) {
  return field(label, el.select({
    name,
    value: state.filter[name],
    onChange: event => setFilter(name, event.target.value),
  }, options.map(([value, text]) => el.option({value}, text))));
}

export function unhealthyCheckbox() {
  return el.label({class: 'check', title: 'Includes warnings'},
      el.input({type: 'checkbox', checked: state.filter.unhealthy, onChange: event => setFilter('unhealthy', event.target.checked)}), 'Unhealthy only');
}

/** Changes a filter, and keeps it in the URL. */
export function setFilter(name, value) {
  state.route.params = paramsWith(name, value);
  history.replaceState(null, '', currentWith(state.route.params));
  state.filter[name] = value;
  state.filter.historyPages = []; // A page token is valid only for its own filter.
  state.rows = PAGE_ROWS;
  changed();
}

/** Returns true if any of the texts contains the filter, ignoring case. */
export function matches(filter, ...texts) {
  const needle = filter.trim().toLowerCase();
  return needle === '' || texts.some(text => text.toLowerCase().includes(needle));
}

/** Returns the namespace selector. A local namespace without instances is not listed, but can be opened by its URL. */
export function namespaceField() {
  const {page, namespace} = state.route;
  const homes = new Map(remotes().flatMap(({remote}) => remote.home_namespaces.map(each => [each, remote.name])));
  const all = [...new Set([...knownNamespaces(), ...homes.keys(), 'default', namespace])].sort();
  return field('Namespace', el.select({
    value: namespace,
    onChange: event => {
      location.hash = to(page, event.target.value);
    },
  }, all.map(each => el.option({value: each, selected: each === namespace}, homes.has(each) ? `${each} (in ${homes.get(each)})` : each))));
}

/** Returns the placeholder for a list without rows. */
export function empty(...children) {
  return el.div({class: 'empty'}, ...children);
}

/** Renders a polled resource with `toView`, and shows its loading state and errors. */
export function withResource(name, noun, toView) {
  const {value, error} = resource(name);
  return [
    error ? el.p({class: 'notice warn'}, `Failed to load ${noun}: ${error}`) : null,
    value?.timed_out ? el.p({class: 'notice warn'}, 'The query reached its time limit, so the results are incomplete.') : null,
    value !== null ? toView(value) : error ? null : empty(`Loading ${noun}…`),
  ];
}

/** Returns commands that register a first instance at this node. */
export function registrationHint() {
  const nodes = state.members?.members.flatMap(each => [each, ...each.status?.replicas ?? []]);
  const node = nodes?.find(each => originOf(each) === location.origin);
  const [header, option] = isEnforced() ? [' -H "Authorization: Bearer $(cat FILE)"', ' --token-file FILE'] : ['', ''];
  return el.div({class: 'hint'},
      el.p(null, 'Register an instance with ', el.b(null, 'curl'), ':'),
      el.pre(null, `curl ${location.origin}/register${header} -d '{"service":"orders","address":"http://10.0.0.7:8080"}'`),
      el.p(null, 'Or register one and renew its lease until you press Ctrl+C:'),
      el.pre(null, `registryctl register orders --id o1 --endpoint http://10.0.0.7:8080 --keep-alive${option}${node ? ` --address ${node.grpc_address}` : ''}`));
}

/** Returns the items in the order that the user selected for a table, or unchanged if no column is selected. */
export function sorted(label, columns, items) {
  const order = state.sort[label];
  const by = order && columns[order.column]?.by;
  return by ? [...items].sort((a, b) => compare(by(a), by(b)) * (order.descending ? -1 : 1)) : items;
}

function compare(a, b) {
  return a === b ? 0 : a === undefined ? 1 : b === undefined ? -1 : a < b ? -1 : 1;
}

function headerCell(label, column, i) {
  const text = column.text ?? column;
  if (!column.by) {
    return el.th({scope: 'col', class: column.class}, text);
  }
  const order = state.sort[label]?.column === i ? state.sort[label] : null;
  return el.th({scope: 'col', class: column.class, 'aria-sort': order ? (order.descending ? 'descending' : 'ascending') : undefined},
      el.button({
        type: 'button',
        class: 'sort',
        onClick: () => {
          state.sort[label] = {column: i, by: column.by, descending: order ? !order.descending : Boolean(column.descending)};
          changed();
        },
      }, text, el.span({'aria-hidden': 'true', class: 'arrow'}, order ? (order.descending ? '▼' : '▲') : '')));
}

/**
 * Returns a table. A column is a title or {text, class, by, descending}, where `by` returns the sort key, or names it if the node
 * sorts, and `descending` is the initial direction. On narrow screens each row becomes a card, so each cell is labelled with its column title.
 */
export function table(columns, rows, {label, pairs = false}) {
  const titles = columns.map(column => column.text ?? column);
  rows.forEach(row => [row.props.children].flat(2).filter(Boolean).forEach((cell, i) => {
    cell.props['data-label'] = titles[i];
  }));
  return el.div({class: 'scroll'}, el.table({'aria-label': label, class: pairs ? 'pairs' : undefined},
      el.thead(null, el.tr(null, columns.map((column, i) => headerCell(label, column, i)))),
      el.tbody(null, rows)));
}
