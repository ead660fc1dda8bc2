// The table of the instances of a service.
import {checksIn} from '../catalog.js';
import {el} from '../dom.js';
import {percent, plural, reason} from '../format.js';
import {MAX_LEASES} from '../polling.js';
import {sharesOf} from '../shares.js';
import {state} from '../state.js';
import {ago, checkBadges, dash, empty, endpointText, filterField, holderBadges, instanceLink, leaseRemaining, matches, moreButton, shownStatus,
  shownStatuses, sorted, statusChip, statusFilter, table, tagBadges, visibleRows} from './components.js';
import {instanceButtons, overrideBadge} from './drains.js';
import {grouping, metadataValue} from './rollout.js';
import {weightText} from './weights.js';

export function instanceTable(service) {
  const shown = service.sorted.filter(isShown);
  const columns = columnsOf(service, sharesOf(service.sorted), grouping(service.sorted).key);
  return [
    el.div({class: 'heading'}, statusFilter(shownStatuses(service.counts)), filterField('text', 'Filter', 'ID, address, zone, tag or metadata')),
    shown.length === 0
        ? empty('No instances match the filter.')
        : table(columns, visibleRows(sorted('Instances', columns, shown), instance => row(instance, columns)), {label: 'Instances'}),
    moreButton(shown.length, 'instances'),
    service.counts.total > MAX_LEASES ? el.p({class: 'dim'},
        `Lease times are shown for the first ${plural(MAX_LEASES, 'instance')}. Open another instance to see its lease.`) : null,
    state.leases.error ? el.p({class: 'notice warn'}, `Failed to load lease times: ${state.leases.error}`) : null,
  ];
}

function isShown(instance) {
  const {spec} = instance;
  const {filter} = state;
  return (filter.status === '' || shownStatus(instance) === `EFFECTIVE_STATUS_${filter.status}`) && (filter.text === '' || matches(filter.text, spec.key.instance_id, spec.zone,
      ...spec.endpoints.map(each => each.uri), ...spec.tags, ...Object.entries(spec.metadata).map(entry => entry.join('='))));
}

/** Returns the columns, each with the content of its `cell`. Narrow windows omit the `optional` ones, which the page of an instance has too. */
function columnsOf(service, shares, key) {
  const shareOf = ({spec}) => shares.get(spec.key.instance_id) ?? 0;
  return [
    {text: 'Instance', class: 'name', by: ({spec}) => spec.key.instance_id, cell: ({spec}) => instanceLink(spec.key)},
    {text: 'Status', class: 'flow', by: shownStatus,
      cell: each => [statusChip(shownStatus(each)), holderBadges(each.spec), each.override && overrideBadge(each.override), failingChecks(each)]},
    {text: 'Address', class: 'name address', by: ({spec}) => spec.endpoints[0]?.uri, cell: addresses},
    {text: 'Zone', by: ({spec}) => spec.zone || undefined, cell: ({spec}) => spec.zone || dash()},
    key && {text: key, class: 'brief', by: each => metadataValue(each, key),
      cell: each => el.span({title: metadataValue(each, key)}, metadataValue(each, key) ?? dash())},
    {text: 'Weight', class: 'number right flow', by: ({spec}) => spec.weight, cell: weightText},
    {text: 'Share', class: 'number right', by: shareOf, cell: each => (shareOf(each) > 0 ? percent(shareOf(each)) : dash())},
    service.tags.length > 0 && {text: 'Tags', class: 'brief optional', cell: ({spec}) => el.span({title: spec.tags.join(', ')}, tagBadges(spec).slice(0, 6))},
    {text: 'Lease', class: 'optional', by: ({spec}) => state.leases.byId.get(spec.key.instance_id)?.remainingMillis ?? undefined, cell: leaseRemaining},
    {text: 'Changed', class: 'optional', by: each => Number(each.modified_at_millis), descending: true, cell: each => ago(each.modified_at_millis, reason(each.reason))},
    {text: '', class: 'right actions flow', cell: instanceButtons},
  ].filter(Boolean);
}

function row(instance, columns) {
  return el.tr({key: instance.spec.key.instance_id}, columns.map(({class: style, cell}, i) =>
    (i === 0 ? el.th({scope: 'row', class: style}, cell(instance)) : el.td({class: style}, cell(instance)))));
}

function addresses({spec: {endpoints: [first, ...others]}}) {
  return [
    first ? endpointText(first.uri) : dash(),
    others.length > 0 && el.span({class: 'dim', title: others.map(each => each.uri).join(', '), 'aria-label': `and ${others.length} more`}, ` +${others.length}`),
  ];
}

/** Returns badges for the critical and warning checks, with their output as tooltips. */
function failingChecks(instance) {
  const [critical, warning] = [checksIn(instance, 'CRITICAL'), checksIn(instance, 'WARNING')];
  const outputs = checks => checks.map(check => `${check.name}: ${check.output}`).join('\n');
  return checkBadges({critical_checks: critical.length, warning_checks: warning.length}, outputs(critical), outputs(warning));
}
