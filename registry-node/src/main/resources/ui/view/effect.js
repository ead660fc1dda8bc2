// The effect of a change on healthy instances and calls, which a dialog gets from a dry run and shows before the change is sent.
import {loadConsumerNames} from '../consumer-names.js';
import {el} from '../dom.js';
import {number, plural} from '../format.js';
import {changed, state} from '../state.js';
import {serviceName} from './components.js';
import {consumerNames} from './consumer-summary.js';
import {inWords} from './form-errors.js';
import {exceededGroups, splitsView, targetsOf} from './splits.js';

const DEBOUNCE_MILLIS = 250;
/**
 * `services` lose most of their healthy instances, and `emptied` counts those that lose all. `stillUnavailable` are those that the edited
 * drain keeps empty. `splits` show where the calls go. A form receives each new effect in `onEffect(values, effect)`, and can reject the one
 * just before the write by throwing in `checkEffect(values, effect)`. With `dryRun.isRequired`, it cannot be submitted before its effect is shown.
 */
const NO_EFFECT = {summary: '', services: [], emptied: 0, stillUnavailable: [], splits: [], omittedSplits: 0, warnings: [], notes: []};

/** Schedules a dry run if a value that it depends on has changed. */
export function updateEffect(dialog) {
  const key = JSON.stringify(dialog.form.dryRun?.request(dialog.values) ?? null);
  if (key !== dialog.preview?.key) {
    clearTimeout(dialog.preview?.timer);
    const delay = dialog.preview ? DEBOUNCE_MILLIS : 0;
    const preview = {key, request: JSON.parse(key), effect: null, error: null, consumers: null, confirmed: false};
    dialog.preview = preview;
    preview.timer = preview.request && setTimeout(() => state.dialog === dialog && load(dialog).catch(error => {
      preview.error = error;
      changed();
    }), delay);
  }
}

/** Repeats the dry run. Returns true if the user has seen its override, its shares and all its risks, and has confirmed an outage if there is one. */
export async function isEffectAccepted(dialog) {
  const {form, values, preview} = dialog;
  if (preview.request === null) {
    return true;
  }
  const {effect: seen} = preview;
  const {shown = ''} = values;
  clearTimeout(preview.timer);
  await load(dialog);
  if (dialog.preview !== preview || (values.shown ?? '') !== shown) {
    return false;
  }
  const {effect} = preview;
  form.checkEffect?.(values, effect);
  return [risks(seen), risks(null)].includes(risks(effect)) && targetsOf((seen ?? effect).splits) === targetsOf(effect.splits) && !needsConfirmation(dialog);
}

/** Returns true while the user has not accepted an outage, or cannot yet have seen the effect of a form that requires it. */
export function needsConfirmation({form, preview: {request, effect, error, confirmed}}) {
  return effect === null ? Boolean(request && form.dryRun.isRequired && !error) : effect.emptied > 0 && !confirmed;
}

async function load(dialog) {
  const {form, values, preview} = dialog;
  const effect = {...NO_EFFECT, ...await form.dryRun.send(preview.request)};
  const isNew = preview.effect === null || risks(effect) !== risks(preview.effect);
  Object.assign(preview, {effect, error: null});
  if (dialog.preview === preview) {
    form.onEffect?.(values, effect);
  }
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

export function effectView({form, values, preview, conflict, error: writeError}) {
  const {request, error} = preview;
  const effect = conflict ? null : preview.effect; // it may predate the other change
  const remedy = services => form.remedy?.(values, services);
  return form.dryRun && el.section({class: 'stack effect', 'aria-label': 'Effect', 'aria-live': 'polite'},
      effect === null ? !writeError && !conflict && el.p({class: error ? 'bad-text' : 'dim'},
          error ? inWords(error, form) : request ? 'Checking the effect…' : 'Complete the form to see its effect.') : [
        el.p(null, el.b(null, effect.summary)),
        affected(preview, true, `${plural(effect.emptied, 'service')} would have no healthy instance`,
            remedy(effect.services.filter(each => each.healthy_after === 0)), confirmation(preview)),
        effect.stillUnavailable.length > 0 && el.div({class: 'notice bad'},
            el.b(null, `This drain keeps ${plural(effect.stillUnavailable.length, 'service')} without a healthy instance`),
            el.p(null, effect.stillUnavailable.map(serviceName).join(', ')), remedy(effect.stillUnavailable)),
        affected(preview, false, 'Most healthy instances would stop serving'),
        splitsView(effect, remedy),
        effect.warnings.map(text => el.p({class: 'notice warn'}, text)),
        effect.notes.map(text => el.p({class: 'dim'}, text)),
        effect.etag === '0' && el.p({class: 'dim'}, 'Until the upgrade of the cluster is complete, a change that someone else saves at the same moment can go unnoticed.'),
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

/** Has no name, so that it is not among the values of the form, and a restored draft cannot set it. */
function confirmation(preview) {
  return el.label({class: 'check'},
      el.input({type: 'checkbox', checked: preview.confirmed, onInput: ({target}) => Object.assign(preview, {confirmed: target.checked})}),
      'I accept this outage');
}
