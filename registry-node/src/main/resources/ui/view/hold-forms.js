// The dialog forms that extend and end self-preservation. They change exactly the services that they name, even if others enter
// self-preservation in the meantime. dialog.js describes the structure of a form.
import {servicePath, write} from '../api.js';
import {el} from '../dom.js';
import {number, plural} from '../format.js';
import {resource} from '../state.js';
import {selectField, serviceName} from './components.js';

const DURATIONS = [['1800000', '30 minutes'], ['3600000', '1 hour'], ['14400000', '4 hours'], ['86400000', '24 hours']];

export const HOLD_FORMS = {
  extend: {
    title: 'Extend self-preservation',
    text: 'The held instances stay registered, and get calls while no other is live. Self-preservation still ends early if enough instances recover. A later time limit is kept.',
    subject,
    fields: values => [skipped(values), selectField('Time limit, from now', 'millis', DURATIONS, values.millis)],
    action: 'Extend',
    submit: values => writeEach(values, 'PUT', {min_remaining_millis: values.millis}),
    success: (values, {done}) => `Extended self-preservation of ${describe(done)}`,
    revision: () => null,
  },
  release: {
    title: 'End self-preservation',
    text: 'The held instances immediately stop getting calls. If their removal delay has passed, they are removed within seconds. '
        + 'Continue only if they have really stopped, and are not just cut off from the registry.',
    subject,
    fields: values => [emptied(values), skipped(values)],
    action: 'End self-preservation',
    submit: values => writeEach(values, 'DELETE'),
    success: (values, {done}) => `Ended self-preservation of ${describe(done)}`,
  },
};

function namesOf({services = ''}) {
  return services.split(' ');
}

function subject(values) {
  const names = namesOf(values);
  return `${names.length > 1 ? `${plural(names.length, 'service')}: ` : ''}${names.join(', ')}`;
}

function emptied(values) {
  const names = new Set(namesOf(values));
  const holds = (resource('holds').value ?? []).filter(each => each.live_instances === 0 && names.has(`${each.namespace}/${each.service}`));
  return holds.length > 0 && el.p({class: 'notice bad'},
      el.b(null, `${plural(holds.length, 'service')} will have no instance left: `), holds.map(serviceName).join(', '));
}

function skipped({denied, mixed}) {
  return [
    denied > 0 ? el.p({class: 'notice info'}, `Skips ${plural(denied, 'service')} on which you lack OPERATE.`) : null,
    mixed > 0 ? el.p({class: 'notice info'}, `Skips ${plural(mixed, 'service')} with held instances in another zone too.`) : null,
  ];
}

function describe(services) {
  return services.length === 1 ? services[0] : plural(services.length, 'service');
}

/** Sends one write per service. Skips a service that has left self-preservation, so that the form can be repeated after a failure. */
async function writeEach(values, method, body) {
  const names = namesOf(values);
  const done = [];
  let response;
  for (const name of names) {
    const [namespace, service = ''] = name.split('/');
    try {
      response = await write(method, `${servicePath(namespace, service)}/hold`, body);
      done.push(service);
    } catch (error) {
      if (error.reason !== 'SERVICE_NOT_HELD' || (done.length === 0 && name === names.at(-1))) {
        error.message += names.length > 1 ? ` (at ${name}; ${number(done.length)} of ${plural(names.length, 'service')} were changed)` : '';
        throw error;
      }
    }
  }
  return {...response, done};
}
