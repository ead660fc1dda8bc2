// The parts of a grant, as the tokens page and its dialogs show them.
import {el} from '../dom.js';
import {duration, enumName} from '../format.js';
import {registryNow} from '../state.js';
import {age, dash} from './components.js';

export function ruleText({verbs, namespace, service}) {
  return `${verbs.map(verb => enumName(verb, 'VERB_')).join(', ')} on ${namespace || 'default'}/${service}`;
}

export function rulesView({rules}) {
  return rules.length === 0 ? el.span({class: 'dim'}, 'status and metrics only') : rules.map(rule => el.div(null, ruleText(rule)));
}

/** Shows the expiry of a grant or of a previous secret. */
export function expiryView({expires_at_millis: expires}) {
  const remaining = Number(expires) - registryNow();
  return expires === '0' ? el.span({class: 'dim'}, 'never') : remaining > 0 ? `in ${duration(remaining)}` : el.span({class: 'bad-text'}, 'expired');
}

/** Returns the time of the last recorded use of any of the secrets, or 0. */
export function lastUse(secrets) {
  return Math.max(0, ...secrets.map(each => Number(each.last_used_at_unix_millis)));
}

/** Only tokens have secrets. One without a creation time is older than the recording of uses, so it may have been used. */
export function lastUseView(secrets) {
  if (secrets.length === 0) {
    return dash();
  }
  return lastUse(secrets) > 0 ? age(lastUse(secrets))
      : el.span({class: 'dim'}, secrets.some(each => each.created_at_unix_millis === '0') ? 'unknown' : 'never');
}

/** Shows when the current secret was issued, and each previous secret that a rotation has left valid. */
export function secretsView([current, ...previous]) {
  if (current === undefined) {
    return dash();
  }
  const {created_at_unix_millis: issuedAt} = current;
  return [
    el.div(null, issuedAt === '0' ? el.span({class: 'dim'}, 'age unknown') : [previous.length > 0 ? 'rotated ' : 'issued ', age(issuedAt)]),
    previous.map(each => el.div({class: 'dim'}, 'Previous secret: expires ', expiryView(each), ', last used ', lastUseView([each]))),
  ];
}
