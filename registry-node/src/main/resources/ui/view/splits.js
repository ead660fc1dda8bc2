// Where the calls of a service go: before and after a change in a dialog, and on the Overview if a group is far above its target.
import {el} from '../dom.js';
import {number, percent, plural} from '../format.js';
import {collapsible, dash, section, serviceLink, serviceName, table} from './components.js';
import {moreResults} from './search.js';

const NUMBER_COLUMNS = ['Calls before', 'Calls after', 'Target'].map(text => ({text, class: 'right'}));

/** Returns the groups that a change would leave far above their targets, each with the `service` and its own `name`. */
export function exceededGroups(splits) {
  return splits.flatMap(split => split.groups.filter(each => each.exceeds_target).map(each => ({...each, service: serviceName(split), name: groupName(each)})));
}

/** Returns the warnings, and a table of the groups of each service. */
export function splitsView({splits, omittedSplits}) {
  const exceeded = exceededGroups(splits);
  return splits.length > 0 && [
    exceeded.length > 0 && el.div({class: 'notice warn'},
        el.b(null, `${plural(exceeded.length, 'group')} would get far more calls than intended`),
        el.ul({class: 'plain'}, exceeded.map(each =>
          el.li(null, el.b(null, each.service), `: ${each.name} would get ${percent(each.after_percent)} instead of ${each.target_percent}%`)))),
    el.div({class: 'splits'},
        splits.map(split => table([serviceName(split), ...NUMBER_COLUMNS], split.groups.map(groupRow), {label: `Calls to ${serviceName(split)}`})),
        omittedSplits > 0 && el.p({class: 'dim'}, `${plural(omittedSplits, 'more service')} not shown`)),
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
