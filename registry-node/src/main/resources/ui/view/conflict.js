// Shows that a change was rejected because its subject is no longer what the dialog has shown.
import {el} from '../dom.js';
import {dash, table} from './components.js';

/**
 * Returns the view of a conflict, which has these properties:
 * - `text` says what has happened, in a sentence.
 * - `rows` compares the states, each as [label, before, now]. It is optional.
 * - `values` replaces values of the form, such as the revision, if the user continues. It is null if nothing is left to change.
 * - `inputs` names the inputs that select the subject, if there are any. The conflict is dropped when one of them changes.
 */
export function conflictView({text, rows = [], values}, onContinue) {
  return el.div({key: 'conflict', class: 'stack conflict', ref: reveal},
      el.p({class: 'notice warn', role: 'alert'}, el.b(null, text), ' Your change was not applied.'),
      rows.length > 0 && table(['', 'Before', 'Now'], rows.map(([label, ...states]) =>
        el.tr(null, el.th({scope: 'row'}, label), states.map(each => el.td({class: 'wrap'}, each || dash())))), {label: 'Conflict'}),
      values && el.p({class: 'actions'}, el.button({type: 'button', onClick: onContinue}, 'Continue from the current state')));
}

function reveal(element) {
  element?.scrollIntoView({block: 'nearest'});
}
