// The instances that were lost in the last hour: as a page for all namespaces, and as a section of a service's page.
import {el} from '../dom.js';
import {duration, number, plural} from '../format.js';
import {NO_ZONE} from '../route.js';
import {resource, state} from '../state.js';
import {acrossNamespaces} from './access.js';
import {collapsible, empty, eventsHeader, filterField, pointInTime, section, table, withResource} from './components.js';
import {lossColumns, lossRow} from './loss-table.js';
import {moreResults} from './search.js';

export function lossesPage() {
  return el.section(null, eventsHeader(),
      el.div({class: 'tools'}, filterField('zone', 'Zone', `Exact name, or “${NO_ZONE}”`)),
      acrossNamespaces(() => withResource('losses', 'lost instances', list)));
}

function list({instances, total, mass_expiries: massExpiries}) {
  return [
    massExpiries.map(each => el.p({class: `notice ${each.still_lost > 0 ? 'warn' : 'info'}`},
        el.b(null, each.summary), `: ${massExpiryExtent(each)}`, massExpiryCourse(each))),
    total === 0 ? empty(`No instance${state.filter.zone ? ' of this zone' : ''} was lost in the last hour, or all have returned or been replaced.`) : [
      el.p({class: 'dim count'}, `${plural(total, 'instance')} lost in the last hour, in all namespaces`),
      table(lossColumns(), instances.map(lossRow), {label: 'Lost instances'}),
      moreResults(instances.length < total, 'instances'),
    ],
  ];
}

export function massExpiryExtent({services, first_at_unix_millis: first, last_at_unix_millis: last}) {
  return `${plural(services, 'service')} within ${duration(Math.max(1_000, last - first))}`;
}

/** Returns the end of a sentence about a mass expiry: when it started, and whether it is over. */
export function massExpiryCourse({first_at_unix_millis: first, still_lost: lost}) {
  return [', starting at ', pointInTime(first), lost > 0 ? `; ${number(lost)} still lost` : '; it is over, and none is still lost'];
}

export function lossesSection() {
  return resource('losses').path === null ? null : withResource('losses', 'lost instances', ({instances, total}) => total > 0
      && section('Lost instances', `${number(total)} · in the last hour, neither returned nor replaced`,
          collapsible('Lost instances', lossColumns(), instances, lossRow, moreResults(instances.length < total, 'instances'))));
}
