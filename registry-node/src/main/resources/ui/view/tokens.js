// The tokens page, on which administrators list, create and revoke tokens. It also lists the grants of certificates and JWTs.
import {el} from '../dom.js';
import {duration, enumName} from '../format.js';
import {callerName, isAdmin, isEnforced} from '../permissions.js';
import {changed, registryNow, state} from '../state.js';
import {signInButton} from './access.js';
import {dash, empty, filterField, matches, moreButton, sorted, table, visibleRows, withResource} from './components.js';
import {openDialog} from './dialog.js';

const COLUMNS = [
  {text: 'Identity', class: 'clip', by: grant => grant.who},
  'Permissions',
  {text: 'Description', class: 'clip', by: grant => grant.note},
  {text: 'Expires', by: grant => Number(grant.expires_at_millis) || undefined},
  '',
];

export function tokensPage() {
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Tokens'),
          isAdmin() ? el.button({type: 'button', class: 'end primary', onClick: () => openDialog('createToken', {})}, 'Create token…') : null),
      isAdmin() ? [
        isEnforced() ? null : el.p({class: 'notice info'}, 'Access control is not enforced, so these permissions do not restrict any client yet.'),
        state.newToken ? newToken(state.newToken) : null,
        el.div({class: 'tools'}, filterField('text', 'Filter', 'Identity, service or description')),
        withResource('grants', 'tokens', list),
        el.p({class: 'dim note'}, 'Operator tokens are defined in the auth.operators file of each node, and are not listed here.'),
      ] : el.div({class: 'notice info denied'},
          el.p(null, `Access denied: managing tokens requires the ADMIN permission, which ${callerName()} lacks. Sign in with an administrator or operator token.`),
          signInButton()));
}

function newToken({name, text}) {
  const copy = ({target}) => {
    target.closest('.new-token').querySelector('input').select();
    // Browsers provide navigator.clipboard only over HTTPS and on localhost.
    state.toast = document.execCommand('copy') ? 'Copied the token to the clipboard.' : 'Press Ctrl+C to copy the token.';
    changed();
  };
  const dismiss = () => {
    state.newToken = null;
    changed();
  };
  return el.div({class: 'notice accent new-token'},
      el.p(null, el.b(null, `Copy the token ${name} now. `), 'It cannot be shown again.'),
      el.p({class: 'buttons'},
          el.input({class: 'mono', readonly: true, value: text, 'aria-label': 'New token', onFocus: ({target}) => target.select()}),
          el.button({type: 'button', onClick: copy}, 'Copy'),
          el.button({type: 'button', onClick: dismiss}, 'Done')));
}

function list({grants}) {
  const shown = grants.filter(grant => matches(state.filter.text, grant.who, grant.note, ...grant.rules.map(ruleText)));
  return shown.length === 0
      ? empty(grants.length === 0 ? 'No tokens have been created.' : 'No tokens match the filter.')
      : [table(COLUMNS, visibleRows(sorted('Tokens', COLUMNS, shown), row), {label: 'Tokens'}), moreButton(shown.length, 'tokens')];
}

function ruleText({verbs, namespace, service}) {
  return `${verbs.map(verb => enumName(verb, 'VERB_')).join(', ')} on ${namespace || 'default'}/${service}`;
}

function row({who, rules, note, expires_at_millis: expires}) {
  const remaining = Number(expires) - registryNow();
  return el.tr({key: who},
      el.th({scope: 'row', class: 'clip', title: who}, el.span({class: 'mono'}, who)),
      el.td({class: 'wrap'}, rules.length === 0 ? el.span({class: 'dim'}, 'status and metrics only') : rules.map(rule => el.div(null, ruleText(rule)))),
      el.td({class: 'clip', title: note}, note || dash()),
      el.td({class: 'number'}, expires === '0' ? el.span({class: 'dim'}, 'never')
          : remaining > 0 ? `in ${duration(remaining)}` : el.span({class: 'bad-text'}, 'expired')),
      el.td({class: 'right actions'}, el.button({type: 'button', 'aria-label': `Revoke ${who}`, onClick: () => openDialog('revoke', {who})}, 'Revoke…')));
}
