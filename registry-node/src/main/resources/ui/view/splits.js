// Where the calls of a service go: before and after a change in a dialog, and on the Overview if a group is far above its target.
import {el} from '../dom.js';
import {duration, number, percent, plural} from '../format.js';
import {registryNow} from '../state.js';
import {collapsible, dash, section, serviceLink, serviceName, table} from './components.js';
import {moreResults} from './search.js';

const NUMBER_COLUMNS = ['Calls before', 'Calls after', 'Target'].map(text => ({text, class: 'right'}));

/** Returns the groups that a change would leave far above their targets, each with the `service` and its own `name`. */
export function exceededGroups(splits) {
  return splits.flatMap(split => split.groups.filter(each => each.exceeds_target).map(each => ({...each, service: serviceName(split), name: groupName(each)})));
}

/** Returns a text that changes if any share is set, changed or cleared. */
export function targetsOf(splits) {
  return JSON.stringify(splits.flatMap(split =>
    split.groups.filter(each => each.target_percent !== undefined).map(each => [serviceName(split), groupName(each), each.target_percent])).sort());
}

/** Returns the time until the last warm-up in these services ends, or '' if there is none. */
export function remainingWarmup(splits) {
  const millis = Math.max(...splits.map(each => Number(each.warmup_ends_at_millis))) - registryNow();
  return millis > 0 ? duration(millis) : '';
}

/** Returns the warnings, and a table of the groups of each service. `remedy` returns a way to spare some services, if there is one. */
export function splitsView({splits, omittedSplits}, remedy) {
  const exceeded = exceededGroups(splits);
  const warmup = remainingWarmup(splits);
  return splits.length > 0 && [
    exceeded.length > 0 && el.div({class: 'notice warn'},
        el.b(null, `${plural(exceeded.length, 'group')} would get far more calls than intended`),
        el.ul({class: 'plain'}, exceeded.map(each =>
          el.li(null, el.b(null, each.service), `: ${each.name} would get ${percent(each.after_percent)} instead of ${each.target_percent}%`))),
        remedy(splits.filter(split => split.groups.some(each => each.exceeds_target)))),
    el.div({class: 'splits'},
        splits.map(split => table([serviceName(split), ...NUMBER_COLUMNS], split.groups.map(groupRow), {label: `Calls to ${serviceName(split)}`})),
        omittedSplits > 0 && el.p({class: 'dim'}, `${plural(omittedSplits, 'more service')} not shown`)),
    warmup && el.p({class: 'notice info'}, `These are the shares after the warm-up, which ends in ${warmup}. Until then, the instances that warm up get fewer calls.`),
  ];
}

/** Returns the section of the Overview, or null if no share is exceeded. */
export function exceededSharesSection({services, total}) {
  const describe = each => el.div(null, el.span({class: 'mono'}, groupName(each)), ' gets ', el.b(null, percent(each.percent)), ` instead of ${each.target_percent}%`);
  const row = each => el.tr({key: serviceName(each)},
      el.th({scope: 'row', class: 'name'}, serviceLink(each, 'traffic')),
      el.td({class: 'name'}, each.groups.length > 0 ? each.groups.map(describe) : el.span({class: 'dim'}, 'Seeing the shares requires OPERATE')));
  return total === 0 ? null : section('Exceeded shares', `${number(total)} · usually because the other instances are drained or have failed`,
      collapsible('Exceeded shares', ['Service', 'Calls'], services, row, moreResults(services.length < total, 'services')));
}

function groupRow(group) {
  const {before_percent: before, after_percent: after, target_percent: target} = group;
  return el.tr({key: groupName(group)},
      el.th({scope: 'row', class: 'name mono'}, groupName(group)),
      el.td({class: 'number right'}, percent(before)),
      el.td({class: 'number right'}, el.b({class: group.exceeds_target ? 'warn-text' : undefined}, percent(after))),
      el.td({class: 'number right'}, target === undefined ? dash() : `${target}%`));
}

function groupName({instance_id: id, selector}) {
  return id ? `instance ${id}` : selector || 'other instances';
}
