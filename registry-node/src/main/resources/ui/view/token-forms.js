// The dialog forms that create and revoke tokens. dialog.js describes the structure of a form.
import {ApiError, getPages} from '../api.js';
import {el} from '../dom.js';
import {dateTime} from '../format.js';
import {sha256} from '../sha256.js';
import {changed, state} from '../state.js';
import {userId} from '../token.js';
import {withFailover} from '../write.js';
import {field, selectField} from './components.js';
import {expiryView, lastUseView, rulesView} from './grant-parts.js';

const VERBS = {
  DISCOVER: 'Look up and watch services',
  REGISTER: 'Register, renew and deregister instances',
  INSPECT: 'Read the history and the consumers of services',
  OPERATE: 'Drain instances, shift traffic and end self-preservation',
  ADMIN: 'Manage tokens: all with * as the namespace, otherwise those named NAMESPACE.NAME. Requires * as the service.',
  BACKUP: 'Take backups. Requires * as the namespace and the service.',
  LOCK: 'Use and read the locks and sessions with matching names',
  KV_READ: 'Read and watch matching keys',
  KV_WRITE: 'Write and delete matching keys',
};
const DAY_MILLIS = 86_400_000;
const EXPIRIES = [['0', 'Never'], ...[1, 7, 30, 90, 365].map(days => [String(days * DAY_MILLIS), days === 1 ? 'In 1 day' : `In ${days} days`])];
/** Maximum number of rules in a grant. */
const MAX_RULES = 64;
/** The inputs whose names differ from their fields in the request. */
const INPUTS = {who: 'name', expires_after_millis: 'expires'};
const REVOKED = 'The grant has already been revoked, or has expired.';
/** What a revocation is conditional on, as [title, view of a grant]. */
const GRANT_PARTS = [
  ['Permissions', rulesView],
  ['Description', grant => grant.note],
  ['Expires', expiryView],
  ['Secret issued', ({secrets: [secret]}) => Number(secret?.created_at_unix_millis) > 0 && dateTime(new Date(Number(secret.created_at_unix_millis)))],
];

export const TOKEN_FORMS = {
  createToken: {
    title: 'Create token',
    text: 'The token is generated in this browser and shown once. The registry stores only its hash.',
    subject: () => null,
    fields: tokenFields,
    action: 'Create token',
    save: createToken,
    findConflict: findNameConflict,
    inputOf: path => INPUTS[path] ?? path.replace(/^rules\[(\d+)]\.(\w+).*/, (_, i, name) => `${name === 'verbs' ? 'DISCOVER' : name}${i}`),
    success: ({name}) => `Created token ${name}`,
  },
  revoke: {
    title: 'Revoke access',
    text: 'Clients that use this identity immediately lose its permissions. A revoked token cannot be restored.',
    subject: ({who}) => who,
    load: async ({who}) => ({grant: await findGrant(who) ?? await Promise.reject(new ApiError(REVOKED))}),
    fields: revokeFields,
    action: 'Revoke',
    save: (write, {who, grant}) => write('POST', '/v1/grants:revoke', {who, if_etag: grant.etag}),
    findConflict: findRevokeConflict,
    success: ({who}) => `Revoked ${who}`,
  },
};

async function findGrant(who) {
  const pages = await withFailover(origin => getPages(origin, '/v1/grants?page_size=100'));
  return pages.flatMap(page => page.grants).find(each => each.who === who);
}

async function findNameConflict({name}, {reason}) {
  const grant = reason === 'TOKEN_EXISTS' && await findGrant(`token:${name}`);
  return grant ? {
    text: 'A token with this name already exists. Choose another name, or revoke that token first.',
    rows: GRANT_PARTS.map(([title, view]) => [title, null, view(grant)]),
    values: null,
    inputs: ['name'],
  } : null;
}

function revokeFields({who, grant}) {
  const parts = [...GRANT_PARTS.map(([title, view]) => [title, view(grant)]), ['Last used', grant.secrets.length > 0 && lastUseView(grant.secrets)]];
  return [
    state.caller?.names.includes(who) && el.p({class: 'notice warn'}, 'You are signed in with this identity.'),
    el.dl({class: 'facts'}, parts.filter(([, view]) => view).map(([title, view]) => [el.dt(null, title), el.dd(null, view)])),
  ];
}

async function findRevokeConflict({who, grant: before}, {reason}) {
  if (reason !== 'CONDITION_FAILED') {
    return reason === 'GRANT_NOT_FOUND' ? {text: REVOKED, values: null} : null;
  }
  const grant = await findGrant(who);
  return grant === undefined ? {text: REVOKED, values: null} : {
    text: 'The grant was changed, rotated or created again after this form was opened.',
    rows: GRANT_PARTS.map(([title, view]) => [title, view(before), view(grant)]),
    values: {grant},
  };
}

/** Also shows the token if the outcome stays unknown, because its grant may exist. The node never replaces an existing token. */
async function createToken(write, values) {
  if (!isSecureContext) {
    throw new ApiError('Creating a token requires HTTPS or localhost. Open the UI there, or use registryctl token create.');
  }
  const rules = ruleIndexes(values).map(i => ({
    verbs: Object.keys(VERBS).filter(verb => values[`${verb}${i}`] === 'true').map(verb => `VERB_${verb}`),
    namespace: values[`namespace${i}`].trim(),
    service: values[`service${i}`].trim(),
  }));
  if (rules.some(rule => rule.verbs.length === 0)) {
    throw new ApiError('Select at least one permission in each rule.');
  }
  const text = `reg_${values.name}_${hex([...crypto.getRandomValues(new Uint8Array(32))])}`;
  const creator = userId();
  const show = revision => userId() === creator && Object.assign(state, {newToken: {name: values.name, text, revision}});
  try {
    const response = await write('POST', '/v1/grants',
        {who: `token:${values.name}`, rules, note: values.note, expires_after_millis: values.expires, token_hash: hex(await sha256(text))});
    show(Number(response.header.revision));
    return response;
  } catch (error) {
    if (error.indeterminate) {
      show(null);
    }
    throw error;
  }
}

function hex(bytes) {
  return bytes.map(byte => byte.toString(16).padStart(2, '0')).join('');
}

function ruleIndexes({rules}) {
  return Array.from({length: Math.min(MAX_RULES, Math.max(1, Number(rules) || 1))}, (_, i) => i);
}

function setRuleCount(count) {
  state.dialog.values.rules = String(count);
  changed();
}

function tokenFields(values) {
  const rules = ruleIndexes(values);
  return [
    field('Name', el.input({name: 'name', required: true, maxlength: 64, pattern: '[A-Za-z0-9._\\-]+', title: 'Letters, digits, ".", "_" and "-"',
      defaultValue: values.name ?? '', spellcheck: false, autocomplete: 'off'})),
    rules.map(i => ruleFields(values, i)),
    el.p({class: 'actions'},
        el.button({type: 'button', disabled: rules.length === MAX_RULES, onClick: () => setRuleCount(rules.length + 1)}, 'Add rule'),
        rules.length > 1 ? el.button({type: 'button', onClick: () => setRuleCount(rules.length - 1)}, 'Remove last rule') : null),
    el.div({class: 'field-row'},
        field('Description', el.input({name: 'note', maxlength: 255, defaultValue: values.note ?? '', autocomplete: 'off'})),
        selectField('Expires', 'expires', EXPIRIES, values.expires)),
  ];
}

function ruleFields(values, i) {
  const pattern = {required: true, maxlength: 255, spellcheck: false, autocomplete: 'off', placeholder: 'name, prefix* or *'};
  return el.fieldset({key: i}, el.legend({class: 'label'}, `Rule ${i + 1}`),
      verbFields(values, i),
      el.div({class: 'field-row'},
          field('Namespace', el.input({...pattern, name: `namespace${i}`, defaultValue: values[`namespace${i}`] ?? 'default'})),
          field('Service, lock or key', el.input({...pattern, maxlength: 512, name: `service${i}`, defaultValue: values[`service${i}`] ?? ''}))));
}

/** Only the first rule explains the permissions, which keeps a form with several rules short. */
function verbFields(values, i) {
  return el.div({class: i === 0 ? 'verbs explained' : 'verbs'}, Object.entries(VERBS).map(([verb, title]) => {
    const name = `${verb}${i}`;
    return el.div({class: 'check'},
        el.input({type: 'checkbox', id: name, name, 'aria-describedby': `about-${verb}`, defaultChecked: values[name] === 'true'}),
        el.label({for: name}, verb),
        i === 0 && el.span({id: `about-${verb}`, class: 'dim'}, title));
  }));
}
