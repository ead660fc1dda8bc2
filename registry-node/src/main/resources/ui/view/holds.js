// The services in self-preservation, with their remaining time and the buttons that extend or end it.
import {el} from '../dom.js';
import {duration, number, plural} from '../format.js';
import {missingPermission} from '../permissions.js';
import {registryNow, resource, state} from '../state.js';
import {collapsible, filterSelect, section, serviceLink, withResource} from './components.js';
import {openDialog} from './dialog.js';
import {nameOf} from './hold-forms.js';

const TITLE = 'Services in self-preservation';
const COLUMNS = [{text: 'Service', class: 'clip'}, 'Ends in', {text: 'Held', class: 'right'}, {text: 'Live', class: 'right'}, 'Ends early', 'Zones of held instances', ''];

export function holdsSection() {
  return withResource('holds', 'the services in self-preservation', all => all.length > 0 && list(all));
}

function list(all) {
  const {zone} = state.filter;
  const zones = [...new Set([zone, ...all.flatMap(each => each.zones)])].filter(Boolean).sort();
  const shown = all.filter(each => zone === '' || each.zones.includes(zone)).sort((a, b) => a.endsAt - b.endsAt || a.live_instances - b.live_instances);
  // Self-preservation ends for a whole service, so that would also remove its instances in the other zones.
  const releasable = shown.filter(each => zone === '' || each.zones.length === 1);
  return section(TITLE, `${number(all.length)} · lookups still return their expired instances`,
      el.div({class: 'tools'}, filterSelect('zone', 'Zone', [['', 'all zones'], ...zones.map(each => [each, each])]),
          el.span({class: 'actions end'}, button('Extend all…', 'extend', shown), button('End all…', 'release', releasable, shown.length))),
      collapsible(TITLE, COLUMNS, shown, row));
}

function row(hold) {
  return el.tr({key: nameOf(hold)},
      el.th({scope: 'row', class: 'clip', title: hold.service}, serviceLink(hold)),
      el.td({class: 'number'}, remaining(hold)),
      el.td({class: 'number right'}, number(hold.held_instances)),
      el.td({class: 'number right'}, number(hold.live_instances)),
      el.td({class: 'dim'}, hold.min_live_instances > 0 ? `with ${plural(hold.min_live_instances, 'live instance')}` : 'if all recover'),
      el.td(null, hold.zones.map(each => each || 'no zone').join(', ')),
      el.td({class: 'right actions'}, buttons(hold)));
}

/** Returns the notice for the page of a service that is in self-preservation. */
export function holdNotice() {
  const hold = resource('holds').value?.[0];
  return el.div({class: 'notice warn'},
      el.p(null, el.b(null, `This service is in self-preservation${hold ? ` for up to ${remaining(hold)}` : ''}. `),
          'Many of its leases expired at once. The held instances get calls while no other is live.'),
      el.span({class: 'actions'}, buttons(state.route)));
}

function buttons(key) {
  return [button('Extend…', 'extend', [key]), button('End self-preservation…', 'release', [key])];
}

/** Returns a button for those of the services that the user may operate. `listed` is the number of services that the user sees. */
function button(text, form, keys, listed = keys.length) {
  const missing = keys.map(({namespace, service}) => missingPermission('OPERATE', service, namespace));
  const names = keys.filter((key, i) => missing[i] === '').map(nameOf);
  return el.button({
    type: 'button',
    disabled: names.length === 0,
    title: names.length > 0 ? '' : missing[0] ?? 'No service holds instances only in this zone',
    onClick: () => openDialog(form, {services: names.join(' '), denied: String(keys.length - names.length), mixed: String(listed - keys.length)}),
  }, text);
}

function remaining({endsAt}) {
  return duration(endsAt - registryNow());
}
