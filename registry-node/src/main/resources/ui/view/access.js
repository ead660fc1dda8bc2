// Signing in and out, and what stands where the caller may not look.
import {follow} from '../live.js';
import {hurry} from '../polls.js';
import {callerName, isClosed, lack, limitsOf} from '../rights.js';
import {changed, forgetCaller, state} from '../state.js';
import {el} from '../tags.js';
import {MAX_TOKEN_LENGTH, keepToken, token, tokenIn} from '../token.js';

/** Whether the field for a token stands in place of the page. */
export function isSigningIn() {
  return state.refusal !== null || state.signIn !== null;
}

export function signInPage() {
  const error = state.signIn?.error || (token() !== null && state.refusal?.text);
  return el.form({key: 'sign-in', class: 'card sign-in', onSubmit: submit},
      el.h1({tabindex: -1}, 'Sign in'),
      el.p({class: 'dim'}, 'This registry asks who you are. Your token stays in this tab until you close it or sign out.'),
      isSecureContext ? null : el.p({class: 'notice warn'}, 'This page came without TLS: others on the network can read the token.'),
      error ? el.p({class: 'notice bad', role: 'alert'}, error) : null,
      el.label({class: 'field'}, el.span({class: 'label'}, 'Token'),
          el.input({name: 'token', type: 'password', placeholder: 'reg_…', autocomplete: 'off', ref: focus})),
      el.label({class: 'field'}, el.span({class: 'label'}, 'Or its file'), el.input({type: 'file', onChange: choose})),
      el.p({class: 'buttons'},
          state.refusal === null ? el.button({type: 'button', onClick: () => show(null)}, 'Cancel') : null,
          el.button({type: 'submit', class: 'primary'}, 'Sign in')));
}

function focus(input) {
  input?.focus();
}

function submit(event) {
  event.preventDefault();
  signIn(event.target.elements.token.value);
  event.target.reset();
}

async function choose({target: input}) {
  const [file] = input.files;
  if (file) {
    signIn(await file.slice(0, 4 * MAX_TOKEN_LENGTH).text().catch(() => ''));
    input.value = ''; // or the same file could not be chosen again
  }
}

function signIn(text) {
  const given = tokenIn(text);
  if (given === null) {
    show({error: 'That is no token. A token is one word: reg_NAME_SECRET, or a JWT.'});
  } else {
    become(given);
  }
}

function show(signIn) {
  state.signIn = signIn;
  changed();
}

/** Without a reload: the node that the page came from may be gone. */
function become(next) {
  keepToken(next);
  forgetCaller();
  follow(state.route.namespace, hurry);
  hurry();
  changed();
}

/** For the bar at the top; nothing where nobody is asked. */
export function whoAmI() {
  if (token() !== null) {
    return el.p({class: 'caller'}, state.caller ? el.span({class: 'mono', title: callerName()}, callerName()) : null,
        el.button({type: 'button', onClick: () => become(null)}, state.refusal === null ? 'Sign out' : 'Forget the token'));
  }
  return isClosed() && !isSigningIn()
      ? el.p({class: 'caller'}, el.span({class: 'mono'}, callerName()), el.button({type: 'button', onClick: () => show({error: ''})}, 'Sign in'))
      : null;
}

/** What stands in place of a service, or of all in the namespace, for want of a right; null when the caller has it. */
export function denied(verb, service) {
  const missing = lack(verb, service);
  return missing === '' ? null : el.p({class: 'notice info denied'}, `Not allowed: ${missing}.`);
}

/** Says that a list has some services alone; null when it has all, or none. */
export function partly(verb) {
  const limits = limitsOf(verb);
  return limits?.length > 0
      ? el.p({class: 'dim note'}, `Other services are left out: in this namespace ${callerName()} has ${verb} on ${limits.join(', ')} alone.`)
      : null;
}
