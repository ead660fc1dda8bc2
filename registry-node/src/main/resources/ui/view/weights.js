// The weight of an instance, and the list of the weight overrides of a namespace or a service.
import {el} from '../dom.js';
import {number} from '../format.js';
import {cannotOperate, toGroup} from '../groups.js';
import {weightOverridesPath} from '../polling.js';
import {toTab} from '../route.js';
import {warmupPercent} from '../shares.js';
import {resource, state} from '../state.js';
import {actionButton, badge, dash, moreButton, table, visibleRows} from './components.js';
import {openDialog} from './dialog.js';
import {authorCells, expiryText} from './note-fields.js';
import {editValues} from './shown-override.js';
import {weightOverrideOf, weightScopeName} from './weight-forms.js';

const COLUMNS = ['Applies to', {text: 'Share or weight', class: 'right'}, {text: 'Reason', class: 'clip'}, 'Set by', 'Owner', 'Expires', ''];

/** Returns the effective weight of an instance, as a button that overrides it. */
export function weightButton(instance) {
  const {key, weight} = instance.spec;
  // The effective weight may include the factor of a share, which the node would apply again.
  const declaredWeight = String(instance.declared_weight || weight);
  return weightText(instance, actionButton(number(weight), {label: `Weight of ${key.instance_id}: ${weight}`, denied: cannotOperate(key)},
      () => {
        const values = weightValues(key);
        openDialog('weight', values.weight ? values : {...values, weight: declaredWeight, declaredWeight});
      }));
}

/** Returns the effective weight of an instance, after its warm-up and its declared weight if these differ from it. */
export function weightText(instance, effective = number(instance.spec.weight)) {
  const {declared_weight: declared} = instance;
  const percent = warmupPercent(instance);
  return [
    percent < 100 ? badge(`warm-up ${percent}%`, 'accent', 'Balancers use this part of the weight.') : null,
    declared ? el.span({class: 'dim declared', title: `An override replaces the declared weight of ${number(declared)}.`}, `${number(declared)} →`) : null,
    ' ',
    effective,
  ];
}

/** Returns the form values for a group, with those of its weight override if it has one. */
export function weightValues(group) {
  return editValues(toGroup(group), weightOverrideOf(group));
}

/** Returns the weight overrides of the current page, or null if there are none. */
export function weightOverridesSection() {
  const {path, value, error} = resource('weights');
  if (path !== weightOverridesPath(state.route)) {
    return null;
  }
  const overrides = (value ?? []).filter(each => each.service === (state.route.service ?? each.service));
  return overrides.length === 0 && !error ? null : [
    el.h2(null, 'Shares and weights'),
    error ? el.p({class: 'dim'}, `Failed to load weight overrides: ${error}`) : null,
    overrides.length > 0 ? table(COLUMNS, visibleRows(overrides, row), {label: 'Weights'}) : null,
    moreButton(overrides.length, 'weight overrides'),
  ];
}

function row(override) {
  const isShare = override.share_percent !== undefined;
  const name = weightScopeName(override);
  const open = form => () => openDialog(form, weightValues(override));
  return el.tr({key: name},
      el.th({scope: 'row', class: 'name'}, el.a({href: toTab(override, 'traffic')}, name)),
      el.td({class: 'number right'}, isShare ? `${override.share_percent}%` : `weight ${number(override.weight)}`),
      el.td({class: 'clip', title: override.reason}, override.reason || dash()),
      authorCells(override),
      el.td({class: 'number'}, expiryText(override.expires_at_millis)),
      el.td({class: 'right actions'},
          el.button({type: 'button', 'aria-label': `Clear the weight of ${name}`, onClick: open('clearWeight')}, 'Clear…'),
          el.button({type: 'button', 'aria-label': `Edit the weight of ${name}`, onClick: open(isShare ? 'share' : 'weight')}, 'Edit…')));
}
