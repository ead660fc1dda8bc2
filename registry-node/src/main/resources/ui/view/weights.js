// The weight of an instance, and the list of the weight overrides of a namespace or a service.
import {el} from '../dom.js';
import {duration, number} from '../format.js';
import {weightOverridesPath} from '../polling.js';
import {to} from '../route.js';
import {warmupPercent} from '../shares.js';
import {registryNow, resource, state} from '../state.js';
import {badge, dash, moreButton, table, visibleRows} from './components.js';
import {openDialog} from './dialog.js';
import {weightScopeName} from './weight-forms.js';

const COLUMNS = [{text: 'Applies to', class: 'clip'}, {text: 'Weight', class: 'right'}, {text: 'Reason', class: 'clip'}, 'Owner', 'Expires', ''];

/** Returns the effective weight of an instance, as a button that overrides it. */
export function weightButton(instance) {
  const {spec: {key, weight}, declared_weight: declared} = instance;
  const percent = warmupPercent(instance);
  return [
    percent < 100 ? badge(`warm-up ${percent}%`, 'accent', 'Balancers use this part of the weight.') : null,
    declared ? badge(`declared ${number(declared)}`, 'accent', 'An override replaces the declared weight.') : null,
    ' ',
    el.button({type: 'button', title: 'Override the weight', 'aria-label': `Weight of ${key.instance_id}: ${weight}`,
      onClick: () => openDialog('weight', {...key, weight: String(weight)})}, number(weight)),
  ];
}

/** Returns the weight overrides of the current page, or null if there are none. */
export function weightOverridesSection() {
  const {path, value, error} = resource('weights');
  if (path !== weightOverridesPath(state.route)) {
    return null;
  }
  const overrides = (value ?? []).filter(each => each.service === (state.route.service ?? each.service));
  return overrides.length === 0 && !error ? null : [
    el.h2(null, 'Weight overrides'),
    error ? el.p({class: 'dim'}, `Failed to load weight overrides: ${error}`) : null,
    overrides.length > 0 ? table(COLUMNS, visibleRows(overrides, row), {label: 'Weights'}) : null,
    moreButton(overrides.length, 'weight overrides'),
  ];
}

function row({expires_at_millis: expires, ...override}) {
  const name = weightScopeName(override);
  const open = form => () => openDialog(form, {...override, weight: String(override.weight)});
  return el.tr({key: name},
      el.th({scope: 'row', class: 'clip', title: name}, el.a({href: to('services', override.namespace, override.service)}, name)),
      el.td({class: 'number right'}, number(override.weight)),
      el.td({class: 'clip', title: override.reason}, override.reason || dash()),
      el.td({class: 'clip', title: override.owner}, override.owner || dash()),
      el.td({class: 'number'}, expires === '0' ? el.span({class: 'dim'}, 'never') : `in ${duration(Number(expires) - registryNow())}`),
      el.td({class: 'right actions'},
          el.button({type: 'button', 'aria-label': `Clear the weight of ${name}`, onClick: open('clearWeight')}, 'Clear…'),
          el.button({type: 'button', 'aria-label': `Edit the weight of ${name}`, onClick: open('weight')}, 'Edit…')));
}
