// What the caller may see. Nodes leave the rest out without a word, so the page has to tell "nothing" from "nothing for you". It decides nothing.
import {state} from './state.js';

export function callerName() {
  return state.caller?.names.join(', ') || 'anonymous';
}

export function isClosed() {
  return state.caller?.mode === 'ACCESS_MODE_CLOSED';
}

/** The services of this namespace that a verb is allowed on, as rules write them; null when it is on all. */
export function limitsOf(verb) {
  if (!isClosed()) {
    return null;
  }
  const services = state.caller.rules
      .filter(rule => rule.verbs.includes(`VERB_${verb}`) && covers(rule.namespace || 'default', state.route.namespace))
      .map(rule => rule.service);
  return services.includes('*') ? null : [...new Set(services)].sort();
}

/** The right that is missing for a service of this namespace, or for each of them, in words; '' when none is. */
export function lack(verb, service) {
  const {namespace} = state.route;
  const limits = limitsOf(verb);
  return limits === null || limits.some(pattern => service === undefined || covers(pattern, service))
      ? ''
      : `${callerName()} lacks ${verb} on ${service === undefined ? `the services of namespace ${namespace}` : `${namespace}/${service}`}`;
}

function covers(pattern, name) {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}
