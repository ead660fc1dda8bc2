// The search page. The node searches the instances of all namespaces, so the browser loads only the results.
import {el} from '../dom.js';
import {number, plural} from '../format.js';
import {MAX_RESULTS, searchPath} from '../polling.js';
import {to} from '../route.js';
import {resource, state} from '../state.js';
import {acrossNamespaces} from './access.js';
import {badge, checkBadges, collapsible, dash, empty, endpointText, holderBadges, instanceLink, lastChange, section, serviceLink, setFilter, showMore,
  shownStatus, statusChip, table, withResource} from './components.js';
import {lossColumns, lossRow} from './loss-table.js';

const EXAMPLES = [
  ['payments canary', 'every word must occur in some field'],
  ['service:pay', 'the service name contains "pay"'],
  ['tag:canary', 'a tag contains "canary"'],
  ['host:"10.0.0.7"', 'quotes match the whole value'],
  ['address::8443', 'an address contains ":8443"'],
  ['meta:version=2.4', 'the metadata key "version" has a value that contains "2.4"'],
  ['status:held', 'or up, warn, starting, draining, "out of service", down, lapsed, expired (held or lapsed), removed, crashed, or the status of a check, such as critical'],
  ['id: zone: namespace:', 'the other fields'],
];

export function searchPage() {
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Search')),
      el.div({class: 'tools'}, el.label({class: 'field query'}, el.span({class: 'label'}, 'Search instances in all namespaces'), el.input({
        type: 'search',
        value: state.filter.text,
        placeholder: 'Service, tag, host, address or metadata',
        maxlength: 512,
        spellcheck: false,
        autocomplete: 'off',
        onInput: event => setFilter('text', event.target.value),
      }))),
      acrossNamespaces(() => (state.filter.text.trim() === '' ? empty('Examples', examples()) : searchResults(empty('No instances match. Examples:', examples())))));
}

function examples() {
  return el.dl({class: 'facts syntax'}, EXAMPLES.map(([query, meaning]) => [el.dt({class: 'mono'}, query), el.dd(null, meaning)]));
}

/** Returns the instances that match the query of the current page, or `none` if there are no matches. */
export function searchResults(none) {
  const {path} = resource('search');
  return el.div({'aria-busy': String(path !== null && path !== searchPath(state.route))}, withResource('search', 'instances', result => [
    result.removed?.total > 0 && removedServices(result.removed),
    result.total > 0 ? instanceList(result) : !result.removed?.total && !result.lost?.total && none,
    result.lost?.total > 0 && lostInstances(result.lost),
  ]));
}

function removedServices({services, total}) {
  const toRow = each => el.tr({key: `${each.namespace}/${each.service}`},
      el.th({scope: 'row', class: 'clip', title: each.service}, serviceLink(each)),
      el.td(null, badge('no instances left', 'critical')),
      el.td({class: 'clip', title: each.removal.endpoint}, each.removal.endpoint ? endpointText(each.removal.endpoint) : dash()),
      el.td(null, each.removal.zone || dash()),
      el.td(null, lastChange(each)));
  return el.div({class: 'count'}, collapsible('Unavailable services', ['Unavailable service', 'Status', 'Last address', 'Last zone', 'Last change'], services, toRow,
      moreResults(services.length < total, 'services')));
}

function lostInstances({instances, total}) {
  return section('Lost and removed instances', `${number(total)} · in the last hour, neither returned nor replaced`,
      collapsible('Lost instances', lossColumns(), instances, lossRow, moreResults(instances.length < total, 'instances')));
}

function instanceList({instances, total}) {
  return [
    el.p({class: 'dim count', role: 'status'}, instances.length < total ? `First ${number(instances.length)} of ${plural(total, 'instance')}` : plural(total, 'instance')),
    table([{text: 'Instance', class: 'clip'}, 'Service', 'Namespace', 'Status', 'Address', 'Zone', {text: state.route.page === 'host' ? 'Tags' : 'Tags and matches', class: 'clip'}],
        instances.map(row), {label: 'Instances'}),
    moreResults(instances.length < total, 'instances'),
  ];
}

function row(instance) {
  const {namespace, service, instance_id: id, address, zone, exclusive_tags: exclusive = []} = instance;
  const matches = instance.matches.filter(text => !exclusive.includes(text));
  const tags = instance.tags.filter(tag => !matches.includes(tag) && !exclusive.includes(tag));
  return el.tr({key: `${namespace}/${service}/${id}`},
      el.th({scope: 'row', class: 'clip', title: id}, instanceLink(instance)),
      el.td({class: 'short', title: service}, el.a({href: to('services', namespace, service)}, service)),
      el.td({class: 'brief', title: namespace}, namespace),
      el.td(null, statusChip(shownStatus(instance)), holderBadges(instance), checkBadges(instance)),
      el.td({class: 'short url', title: address}, address === '' ? dash() : endpointText(address)),
      el.td({class: 'brief', title: zone}, zone || dash()),
      el.td({class: 'clip', title: [...matches, ...tags].join(', ')},
          el.span({class: 'tags'}, matches.map(text => badge(text, 'accent')), tags.map(tag => badge(tag)))));
}

/** Returns a button that loads more rows from the node, a note if the limit is reached, or null if there are no more rows. */
export function moreResults(hasMore, noun) {
  return !hasMore ? null : el.p({class: 'more'}, state.rows < MAX_RESULTS
      ? el.button({type: 'button', onClick: showMore}, 'Show more')
      : el.span({class: 'dim'}, `Only the first ${number(MAX_RESULTS)} ${noun} are shown. Use a more specific search to find others.`));
}
