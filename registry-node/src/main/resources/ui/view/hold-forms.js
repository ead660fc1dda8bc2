// The dialog forms that extend and end self-preservation. They change exactly the services that they name, even if others enter
// self-preservation in the meantime. dialog.js describes the structure of a form.
import {getPages, servicePath} from '../api.js';
import {el} from '../dom.js';
import {duration, number, plural} from '../format.js';
import {state} from '../state.js';
import {withFailover} from '../write.js';
import {selectField} from './components.js';

const DURATIONS = [['1800000', '30 minutes'], ['3600000', '1 hour'], ['14400000', '4 hours'], ['86400000', '24 hours']];
/** The feature level from which a node can reject the end of self-preservation if it causes an outage. */
const CONDITIONAL_LEVEL = 14;
const NOT_HELD = 'Self-preservation has already ended.';

export const HOLD_FORMS = {
  extend: {
    title: 'Extend self-preservation',
    text: 'The held instances stay registered, and get calls while no other is live. Self-preservation still ends early if enough instances recover. A later time limit is kept.',
    subject,
    fields: values => [skipped(values), selectField('Time limit, from now', 'millis', DURATIONS, values.millis)],
    dryRun: {
      request: ({services = '', millis = DURATIONS[0][0]}) => ({services, millis}),
      send: async request => extensionEffect(await loadHolds(request), Number(request.millis)),
    },
    action: 'Extend',
    save: async (write, values, {effect}) =>
      ({...await writeEach(values, path => write('PUT', path, {min_remaining_millis: values.millis})), holds: effect.holds}),
    findConflict,
    success: ({millis}, {done, holds}) => describeLimits(holds.filter(each => done.includes(nameOf(each))), Number(millis), 'Extended'),
    revision: () => null,
  },
  release: {
    title: 'End self-preservation',
    text: 'The held instances immediately stop getting calls. If their removal delay has passed, they are removed within seconds. '
        + 'Continue only if they have really stopped, and are not just cut off from the registry.',
    subject,
    fields: skipped,
    dryRun: {isRequired: true, request: ({services = ''}) => ({services}), send: async request => releaseEffect(await loadHolds(request))},
    action: 'End self-preservation',
    save: (write, values, {effect}) => writeEach(values, (path, name) => write('DELETE', `${path}${releaseCondition(name, effect)}`)),
    findConflict,
    success: (values, {done}) => `Ended self-preservation of ${describe(done)}`,
  },
};

/** Returns the name of a service in the form value `services`. */
export function nameOf({namespace, service}) {
  return `${namespace}/${service}`;
}

function namesOf({services = ''}) {
  return services.split(' ');
}

function subject(values) {
  const names = namesOf(values);
  return `${names.length > 1 ? `${plural(names.length, 'service')}: ` : ''}${names.join(', ')}`;
}

/** Returns those of the form's services that are in self-preservation now. The list of the page may be seconds old. */
async function loadHolds(values) {
  const names = new Set(namesOf(values));
  const [namespace = '', service = ''] = names.size === 1 ? values.services.split('/') : [];
  const pages = await withFailover(origin => getPages(origin, `/v1/holds?${new URLSearchParams({namespace, service, page_size: 1000})}`));
  return pages.flatMap(page => page.holds).filter(each => names.has(nameOf(each)));
}

function extensionEffect(holds, millis) {
  return {holds, summary: holds.length === 0 ? NOT_HELD : `${describeLimits(holds, millis, 'Extends')}.`};
}

function describeLimits(holds, millis, verb) {
  const {later = [], extended = []} = Object.groupBy(holds, each => (Number(each.remaining_millis) >= millis ? 'later' : 'extended'));
  const latest = duration(Math.max(...later.map(each => Number(each.remaining_millis))));
  return [
    extended.length > 0 && `${verb} self-preservation of ${describe(extended.map(nameOf))} to ${duration(millis)} from now`,
    later.length > 0 && `No change for ${describe(later.map(nameOf))}, whose self-preservation already lasts up to ${latest}`,
  ].filter(Boolean).join('. ') || 'Extended self-preservation';
}

function releaseEffect(holds) {
  const held = holds.reduce((sum, each) => sum + each.held_instances, 0);
  const services = holds.filter(each => each.healthy_instances > 0 && each.healthy_after_release === 0)
      .map(({namespace, service, healthy_instances: before}) => ({namespace, service, healthy_before: before, healthy_after: 0}));
  return {
    summary: holds.length === 0 ? NOT_HELD : `Releases ${plural(held, 'held instance')}.${services.length === 0 ? ' No service loses its last healthy instance.' : ''}`,
    services,
    emptied: services.length,
  };
}

/** Lets the node reject an outage that the user has not accepted. In a cluster that is being upgraded, only the dry run checks. */
function releaseCondition(name, {services}) {
  const isSupported = state.members?.members.some(each => each.status?.feature_level >= CONDITIONAL_LEVEL);
  return isSupported && !services.some(each => nameOf(each) === name) ? '?if_available=true' : '';
}

function findConflict(values, {reason, service, progress}) {
  if (reason === 'LAST_HEALTHY_INSTANCE') {
    return {text: `Only held instances of ${service} get calls now${progress}.`, values: {}};
  }
  return reason === 'SERVICE_NOT_HELD' ? {text: `Self-preservation of ${describe(namesOf(values))} has already ended.`, values: null} : null;
}

function skipped({denied, mixed}) {
  return [
    denied > 0 ? el.p({class: 'notice info'}, `Skips ${plural(denied, 'service')} on which you lack OPERATE.`) : null,
    mixed > 0 ? el.p({class: 'notice info'}, `Skips ${plural(mixed, 'service')} with held instances in another zone too.`) : null,
  ];
}

function describe(names) {
  return names.length === 1 ? names[0].split('/')[1] : plural(names.length, 'service');
}

/** Sends one write per service. Skips a service that has left self-preservation, so that the form can be repeated after a failure. */
async function writeEach(values, send) {
  const names = namesOf(values);
  const done = [];
  let response;
  for (const name of names) {
    const [namespace, service = ''] = name.split('/');
    try {
      response = await send(`${servicePath(namespace, service)}/hold`, name);
      done.push(name);
    } catch (error) {
      if (error.reason !== 'SERVICE_NOT_HELD' || (done.length === 0 && name === names.at(-1))) {
        const progress = names.length > 1 ? ` (at ${name}; ${number(done.length)} of ${plural(names.length, 'service')} were changed)` : '';
        throw Object.assign(error, {service: name, progress, message: error.message + progress});
      }
    }
  }
  return {...response, done};
}
