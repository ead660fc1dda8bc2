// The sign-in form, and the notices that explain missing permissions.
import {el} from '../dom.js';
import {allowedServices, callerName, discoverScopes, impliedNamespace, isEnforced, mayDiscover, missingPermission, rulesWith} from '../permissions.js';
import {to} from '../route.js';
import {OIDC} from '../settings.js';
import {isResuming, signInWithProvider, signInWithToken, signOut} from '../sign-in.js';
import {changed, hasLoaded, state} from '../state.js';
import {MAX_TOKEN_LENGTH, credentials, missedMembers, parseToken, token} from '../token.js';
import {field} from './components.js';

/** Returns true if the sign-in form replaces the page. */
export function isSigningIn() {
  return state.authError !== null || state.signIn !== null || state.signingOut || isResuming();
}

/** Returns true if the node has accepted the token, but no grant applies to its user. */
function lacksGrant() {
  return token() !== null && state.authError?.reason === 'PERMISSION_DENIED';
}

/** Says why the node denies every request. */
export function signInStatus() {
  if (token() === null) {
    return 'Not signed in';
  }
  return lacksGrant() ? 'No access' : 'Token rejected';
}

export function signInPage() {
  if (state.signingOut || isResuming()) {
    return el.p({key: 'waiting', class: 'loading'}, state.signingOut ? 'Signing out…' : 'Signing in…');
  }
  const error = state.signIn?.error || (token() !== null && withClaimHint(state.authError?.text));
  return el.form({key: 'sign-in', class: 'card sign-in', onSubmit: submit},
      el.h1({tabindex: -1}, lacksGrant() ? 'No access' : 'Sign in'),
      lacksGrant() && el.p(null, 'You are signed in, but have no permissions. Ask an administrator for a grant. This page opens as soon as you have one.'),
      isSecureContext ? null : el.p({class: 'notice warn'}, 'This connection does not use TLS, so others on the network can read the token.'),
      error ? el.p({class: 'notice bad', role: 'alert'}, error) : null,
      OIDC === null ? tokenFields() : [
        el.p({class: 'dim'}, `Continue with your account at ${new URL(OIDC.issuer).host}. You then return to this page.`),
        el.button({type: 'button', class: 'primary', ref: focus, onClick: () => signInWithProvider(false)}, 'Sign in with single sign-on'),
        el.details(null, el.summary(null, 'Use a token instead'), tokenFields()),
      ],
      state.authError === null ? el.button({type: 'button', onClick: () => setSignIn(null)}, 'Cancel') : null);
}

function withClaimHint(error) {
  const {claimHint} = credentials();
  return claimHint && error?.includes('has no claim') ? `${error.replace(/\.$/, '')}. ${claimHint}` : error;
}

function tokenFields() {
  return el.div({class: 'stack'},
      el.p({class: 'dim'}, 'Enter an access token. Your open tabs at this address share it until you close them or sign out.'),
      field('Token', el.input({name: 'token', type: 'password', placeholder: 'reg_…', autocomplete: 'off', ref: focus})),
      field('Or load it from a file', el.input({type: 'file', onChange: readFile})),
      el.button({type: 'submit', class: OIDC === null ? 'primary' : ''}, 'Sign in'));
}

function focus(input) {
  input?.focus();
}

function submit(event) {
  event.preventDefault();
  signIn(event.target.elements.token.value);
  event.target.reset();
}

async function readFile({target: input}) {
  const [file] = input.files;
  if (file) {
    const text = await file.slice(0, 4 * MAX_TOKEN_LENGTH).text().catch(() => '');
    if (/[\0\ufffd]/.test(text)) {
      setSignIn({error: `${file.name} is not UTF-8. Save it as UTF-8, or paste the token.`});
    } else {
      signIn(text);
    }
    input.value = ''; // allows selecting the same file again
  }
}

function signIn(text) {
  const parsed = parseToken(text);
  if (parsed === null) {
    setSignIn({error: 'Invalid token format. Expected reg_NAME_SECRET or a JWT.'});
  } else {
    signInWithToken(parsed);
  }
}

function setSignIn(form) {
  state.signIn = form;
  changed();
}

export function signInButton() {
  return el.button({type: 'button', onClick: () => setSignIn({error: ''})}, 'Sign in');
}

/** Returns the user's name and the sign-in or sign-out button, or null if the cluster has no use for a sign-in. */
export function userMenu() {
  if (token() !== null) {
    return el.p({class: 'caller'}, state.caller ? el.span({class: 'mono', title: state.caller.names.join(', ')}, callerName()) : null,
        el.button({type: 'button', onClick: signOut}, state.authError === null || lacksGrant() || credentials().subject ? 'Sign out' : 'Clear token'));
  }
  return (isEnforced() || OIDC !== null) && !isSigningIn() ? el.p({class: 'caller'}, el.span({class: 'mono'}, callerName()), signInButton()) : null;
}

/** Returns a notice if the last sign-out did not reach the addresses of some members, and otherwise null. */
export function missedMembersNotice() {
  const links = missedMembers().map(({id, url}, i) => [i > 0 && ', ', el.a({href: url, target: '_blank', rel: 'noreferrer'}, id)]);
  return links.length === 0 ? null : el.p({class: 'notice warn signed-out'},
      'The sign-out did not reach ', links, '. If you also signed in there, close those tabs, or follow the link once the node responds.');
}

/** Returns a notice if the user lacks a permission on a service or in the current namespace, and otherwise null. */
export function deniedNotice(verb, service) {
  const missing = missingPermission(verb, service);
  return missing === '' ? null : el.p({class: 'notice info denied'}, `Access denied: ${missing}.`);
}

/** Says what to do if the user may not discover any service in the current namespace, and the page needs that. Otherwise returns null. */
export function namespaceAdvice() {
  if (missingPermission('DISCOVER') === '' || ['locks', 'sessions', 'keys', 'tokens'].includes(state.route.page)) {
    return null;
  }
  const advice = (...text) => el.p({class: 'notice info'}, ...text);
  if (!mayDiscover()) {
    return advice('To see services and their changes, ask an administrator for the permission DISCOVER.');
  }
  const other = impliedNamespace();
  if (missingPermission('DISCOVER', undefined, other) === '') {
    return advice(el.a({href: to('services', other)}, `Open the namespace ${other}`), ', whose services you may see.');
  }
  return hasLoaded('namespaces') ? advice(`No namespace that matches ${discoverScopes().join(' or ')} has instances that you may see yet.`) : null;
}

/** Says why the controls of a service are disabled, because a touch screen shows no tooltips. */
export function readOnlyNote(service) {
  const missing = missingPermission('OPERATE', service);
  return missing && el.p({class: 'dim count'}, `Read-only: ${missing}.`);
}

/** Explains the permissions that the history and the consumers of the current service require. */
export function historyDeniedNote(subject, service = state.route.service) {
  const {namespace} = state.route;
  const scope = service === undefined ? 'a service' : `${namespace}/${service}`;
  return el.p({class: 'dim'}, `To see the ${subject}, ${callerName()} needs INSPECT, OPERATE, or both REGISTER and DISCOVER, on ${scope}.`);
}

/** Returns a note if the user has a permission on only some services of the current namespace, and otherwise null. */
export function partialNote(verb) {
  const patterns = allowedServices(verb);
  return patterns?.length > 0
      ? el.p({class: 'dim note'}, `Filtered by permissions: in this namespace, ${callerName()} has ${verb} only on ${patterns.join(', ')}.`)
      : null;
}

/** Renders a list that covers all namespaces, with a note if permissions filter it, or only a notice if they exclude everything. */
export function acrossNamespaces(toView) {
  if (!mayDiscover()) {
    return el.p({class: 'notice info denied'}, `Access denied: ${callerName()} lacks DISCOVER on all services.`);
  }
  const scopes = [...new Set(rulesWith('DISCOVER').map(rule => `${rule.namespace || 'default'}/${rule.service}`))].sort();
  return [toView(), isEnforced() && !scopes.includes('*/*')
      ? el.p({class: 'dim note'}, `Filtered by permissions: ${callerName()} has DISCOVER only on ${scopes.join(', ')}.`)
      : null];
}
