// The instances of a service grouped by a metadata key, with the health and the share of each group.
import {count} from '../catalog.js';
import {el} from '../dom.js';
import {percent} from '../format.js';
import {cannotOperate, overrideOf, selectorFor, selectorName} from '../groups.js';
import {sharesOf} from '../shares.js';
import {state} from '../state.js';
import {actionButton, badge, collapsible, healthCells, meter, moreButton, setFilter} from './components.js';
import {openDialog} from './dialog.js';
import {drainButton, wideOverrides} from './drains.js';
import {weightOverrideOf} from './weight-forms.js';
import {weightValues} from './weights.js';

/** The patterns of the keys that usually distinguish releases, the most likely first. */
const RELEASE_KEYS = [/^version$/i, /version$/i, /(release|revision|track|build|commit|colou?r)$/i];
const MAX_KEYS = 200;

/** Returns the metadata `keys` that a selector can name, and the `key` that groups the instances, or ''. */
export function grouping(instances) {
  const keys = [...new Set(instances.flatMap(({spec}) => Object.keys(spec.metadata)))].filter(selectorName).sort();
  return {keys, key: state.filter.groupBy ?? RELEASE_KEYS.flatMap(pattern => keys.filter(each => pattern.test(each)))[0] ?? ''};
}

export function metadataValue({spec: {metadata}}, key) {
  return Object.hasOwn(metadata, key) ? metadata[key] : undefined;
}

export function rolloutSection(instances, shares, {keys, key}) {
  return keys.length > 0 && el.section({class: 'rollout'},
      el.div({class: 'heading'}, el.h2(null, 'Rollout'), el.label({class: 'check label'}, 'Group by',
          el.select({value: key, onChange: ({target}) => setFilter('groupBy', target.value)},
              [...new Set(['', ...keys.slice(0, MAX_KEYS), key])].map(value => el.option({value}, value || 'nothing'))))),
      key && groupTable(instances, shares, key));
}

function groupTable(instances, shares, key) {
  const groups = [...Map.groupBy(instances, each => metadataValue(each, key))].sort(([a = ''], [b = '']) => a.localeCompare(b, 'en', {numeric: true}));
  const laterShares = sharesOf(instances, {afterWarmup: true});
  return collapsible('Rollout', ['Group', 'Share of the calls', {text: 'Healthy', class: 'right'}, 'Status', ''], groups.slice(0, state.rows),
      ([value, members]) => row(key, value, members, [shares, laterShares]), moreButton(groups.length, 'groups'));
}

function row(key, value, instances, shares) {
  const {namespace, service} = state.route;
  const group = value === undefined ? null : {namespace, service, selector: selectorFor(selectorName(key), value)};
  const [share, later] = shares.map(byId => instances.reduce((sum, {spec}) => sum + (byId.get(spec.key.instance_id) ?? 0), 0));
  const [healthy, , statuses] = healthCells(count(instances));
  return el.tr({key: group?.selector ?? ''},
      el.th({scope: 'row', class: 'name mono'}, group?.selector ?? `no ${key}`),
      el.td(null, el.span({class: 'lease'}, meter('share', share, 100, 'accent'), el.b({class: 'number'}, percent(share))), group && target(group, later),
          percent(share) !== percent(later) && el.div({class: 'dim'}, `${percent(later)} after the warm-up`)),
      healthy,
      statuses,
      el.td({class: 'right actions'}, group && buttons(group, instances)));
}

function target(group, share) {
  const wanted = weightOverrideOf(group)?.share_percent;
  return wanted !== undefined && badge(wanted === 0 && share === 0 ? 'calls stopped' : `target ${wanted}%`, Math.abs(share - wanted) > 1 ? 'warn' : 'accent');
}

function buttons(group, instances) {
  const denied = cannotOperate(group);
  return [
    actionButton('Set share…', {label: `Set share of ${group.selector}`, denied}, () => openDialog('share', weightValues(group))),
    drainButton(group, overrideOf(group, wideOverrides(instances))),
    // A rollback must not end with the expiry of the canary's share.
    actionButton('Stop calls…', {label: `Stop calls to ${group.selector}`, denied}, () => openDialog('rollBack', {...weightValues(group), expires: '0'})),
  ];
}
