// The effect of a change on healthy instances and calls, which a dialog gets from a dry run and shows before the change is sent.
import {loadConsumerNames} from '../consumer-names.js';
import {el} from '../dom.js';
import {number, plural} from '../format.js';
import {changed, state} from '../state.js';
import {serviceName} from './components.js';
import {consumerNames} from './consumer-summary.js';
import {exceededGroups, splitsView} from './splits.js';

const DEBOUNCE_MILLIS = 250;
/** `services` lose most of their healthy instances, and `emptied` counts those that lose all. `splits` show where the calls go. */
const NO_EFFECT = {summary: '', services: [], emptied: 0, splits: [], omittedSplits: 0, warnings: []};

/** Schedules a dry run if a value that it depends on has changed. */
export function updateEffect(dialog) {
  const key = JSON.stringify(dialog.form.dryRun?.request(dialog.values) ?? null);
  if (key !== dialog.preview?.key) {
    clearTimeout(dialog.preview?.timer);
    const preview = {key, request: JSON.parse(key), effect: null, error: null, consumers: null, confirmed: false};
    dialog.preview = preview;
    preview.timer = preview.request && setTimeout(() => state.dialog === dialog && load(dialog).catch(error => {
      preview.error = error;
      changed();
    }), DEBOUNCE_MILLIS);
  }
}

/** Repeats the dry run. Returns true if the user has seen all its risks, and has confirmed an outage if there is one. */
export async function isEffectAccepted(dialog) {
  const {preview} = dialog;
  if (preview.request === null) {
    return true;
  }
  const seen = risks(preview.effect);
  clearTimeout(preview.timer);
  await load(dialog);
  return dialog.preview === preview && [seen, risks(null)].includes(risks(preview.effect)) && !needsConfirmation(dialog);
}

export function needsConfirmation({preview: {effect, confirmed}}) {
  return effect?.emptied > 0 && !confirmed;
}

async function load({form, preview}) {
  const effect = {...NO_EFFECT, ...await form.dryRun.send(preview.request)};
  const isNew = preview.effect === null || risks(effect) !== risks(preview.effect);
  Object.assign(preview, {effect, error: null});
  if (isNew) {
    preview.confirmed = false;
    loadConsumerNames(effect.services).then(consumers => {
      preview.consumers = consumers;
      changed();
    });
  }
  changed();
}

/** Omits the numbers of instances, which change all the time in a large catalog. */
function risks(effect) {
  const {services, emptied, splits, warnings} = effect ?? NO_EFFECT;
  const exceeded = exceededGroups(splits).map(each => [each.service, each.name]);
  return JSON.stringify([emptied, warnings.length, exceeded, services.map(each => [serviceName(each), each.healthy_after === 0]).sort()]);
}

export function effectView({form, values, preview, error: writeError}) {
  const {request, effect, error} = preview;
  return form.dryRun && el.section({class: 'stack effect', 'aria-label': 'Effect', 'aria-live': 'polite'},
      effect === null ? !writeError && el.p({class: error ? 'bad-text' : 'dim'},
          error ? error.text ?? String(error) : request ? 'Checking the effect…' : 'Complete the form to see its effect.') : [
        el.p(null, el.b(null, effect.summary)),
        affected(preview, true, `${plural(effect.emptied, 'service')} would have no healthy instance`,
            form.remedy?.(values, effect.services.filter(each => each.healthy_after === 0)), confirmation(preview)),
        affected(preview, false, 'Most healthy instances would stop serving'),
        splitsView(effect),
        effect.warnings.map(text => el.p({class: 'notice warn'}, text)),
      ]);
}

function affected({effect, consumers}, isEmptied, heading, ...controls) {
  const services = effect.services.filter(each => (each.healthy_after === 0) === isEmptied);
  return services.length > 0 && el.div({class: `notice ${isEmptied ? 'bad' : 'warn'}`},
      el.b(null, heading),
      el.ul({class: 'plain'}, services.map(each => el.li(null,
          el.b(null, serviceName(each)), `: ${number(each.healthy_after)} of ${number(each.healthy_before)} left`,
          el.div(null, 'Consumers: ', consumerNames(consumers, each))))),
      controls);
}

/** Has no name, so that it is not among the values of the form, and a link cannot set it. */
function confirmation(preview) {
  return el.label({class: 'check'},
      el.input({type: 'checkbox', checked: preview.confirmed, onInput: ({target}) => Object.assign(preview, {confirmed: target.checked})}),
      'I accept this outage');
}
