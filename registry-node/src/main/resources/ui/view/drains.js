// The buttons and notices with which pages drain and undrain groups of instances.
import {el} from '../dom.js';
import {status} from '../format.js';
import {cannotOperate, fullNameOf, groupOf, kindOf, nameOf, overrideOf} from '../groups.js';
import {resource, state} from '../state.js';
import {actionButton, badge} from './components.js';
import {openDialog} from './dialog.js';
import {expiryText} from './note-fields.js';
import {operableNamespaces} from './override-forms.js';
import {editValues} from './shown-override.js';

/** Returns the button that drains a group, or that edits its `existing` override. */
export function drainButton(group, existing, text = 'Drain…') {
  const denied = cannotOperate(group);
  return actionButton(existing ? 'Edit…' : text, {label: `${existing ? 'Edit the drain of' : 'Drain'} ${nameOf(group)}`, denied},
      () => openDialog('override', editValues(group, existing)));
}

export function undrainButton(group) {
  return actionButton('Undrain…', {label: `Undrain ${nameOf(group)}`, denied: cannotOperate(group)}, () => openDialog('clear', {...group}));
}

/** Returns the button that drains a {zone} or a {host}, by default in as many namespaces as the user may. */
export function wideDrainButton(criteria) {
  const group = {...criteria, namespace: operableNamespaces().find(namespace => !cannotOperate({namespace})) ?? state.route.namespace};
  const existing = overrideOf(group, resource('overrides').value ?? []);
  return existing ? drainButton(group, existing) : drainButton({...group, on: kindOf(group)});
}

/** Returns the buttons of an instance. A wider override cannot be cleared for one instance. */
export function instanceButtons({spec: {key}, override}) {
  const own = override && !override.from_share && !isWide(override) ? override : null;
  return [own && undrainButton(key), drainButton(key, own)];
}

export function overrideBadge(override) {
  return badge(override.from_share ? 'by share' : isWide(override) ? `by ${kindOf(groupOf(override))}` : 'override', 'accent', override.reason);
}

/** Returns the distinct overrides of the instances that apply to more than one instance. */
export function wideOverrides(instances) {
  return [...new Map(instances.map(each => each.override).filter(each => each && isWide(each)).map(each => [fullNameOf(groupOf(each)), each])).values()];
}

export function overrideNotice(override) {
  if (override.from_share) {
    return el.p({class: 'notice accent'}, el.b(null, 'A share leaves this instance 0% of the calls. '), 'Change it on the Traffic tab of the service.');
  }
  const {owner, set_by: setBy, reason, expires_at_millis: expires} = override;
  const group = isWide(override) && groupOf(override);
  return el.div({class: 'notice accent'},
      el.p(null, el.b(null, `Status overridden to ${status(override.status)}${group ? ` for ${fullNameOf(group)}` : ''}`), setBy && ` by ${setBy}`,
          reason && `: ${reason}`,
          el.span({class: 'dim'}, ` (${owner ? `owner: ${owner}, ` : ''}${expires === '0' ? 'no expiry' : `expires ${expiryText(expires)}`})`)),
      group && undrainButton(group));
}

export function isWide({service, zone, group}) {
  return Boolean(service ?? zone ?? group);
}
