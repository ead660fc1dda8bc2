// The tokens page, on which administrators list, create and revoke tokens. It also lists the grants of certificates and JWTs.
import {el} from '../dom.js';
import {callerName, isAdmin, isEnforced} from '../permissions.js';
import {changed, resource, state} from '../state.js';
import {signInButton} from './access.js';
import {dash, empty, filterField, matches, moreButton, sorted, table, visibleRows, withResource} from './components.js';
import {openDialog} from './dialog.js';
import {expiryView, lastUse, lastUseView, ruleText, rulesView, secretsView} from './grant-parts.js';

const COLUMNS = [
  {text: 'Identity', class: 'clip', by: grant => grant.who},
  'Permissions',
  {text: 'Description', by: grant => grant.note},
  {text: 'Expires', by: grant => Number(grant.expires_at_millis) || undefined},
  {text: 'Last used', by: ({secrets}) => (secrets?.length > 0 ? lastUse(secrets) : undefined)},
  'Secret',
  '',
];

export function tokensPage() {
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Tokens'),
          isAdmin() ? el.button({type: 'button', class: 'end primary', onClick: () => openDialog('createToken', {})}, 'Create token…') : null),
      isAdmin() ? [
        isEnforced() ? null : el.p({class: 'notice info'}, 'Access control is not enforced, so these permissions do not restrict any client yet.'),
        state.newToken && !isRevoked(state.newToken) ? newToken(state.newToken) : null,
        el.div({class: 'tools'}, filterField('text', 'Filter', 'Identity, service or description')),
        withResource('grants', 'tokens', list),
        el.p({class: 'dim note'}, 'Operator tokens are defined in the auth.operators file of each node, and are not listed here.'),
      ] : el.div({class: 'notice info denied'},
          el.p(null, `Access denied: managing tokens requires the ADMIN permission, which ${callerName()} lacks. Sign in with an administrator or operator token.`),
          signInButton()));
}

function isRevoked({name, revision}) {
  const listed = resource('grants').value;
  return revision !== null && listed?.revision >= revision && !listed.grants.some(each => each.who === `token:${name}`);
}

function newToken({name, text, revision}) {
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
      el.p(null, el.b(null, `Copy the token ${name} now. `), 'It cannot be shown again.',
          revision === null && ' The node did not confirm its creation. It is valid only if it appears in the list below.'),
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

/** During an upgrade, the page may be connected to a node that reports no secrets. */
function row(grant) {
  const {who, note, secrets = []} = grant;
  return el.tr({key: who},
      el.th({scope: 'row', class: 'clip', title: who}, el.span({class: 'mono'}, who)),
      el.td({class: 'wrap'}, rulesView(grant)),
      el.td({class: 'wrap'}, note || dash()),
      el.td({class: 'number'}, expiryView(grant)),
      el.td({class: 'number'}, lastUseView(secrets)),
      el.td({class: 'wrap'}, secretsView(secrets)),
      el.td({class: 'right actions'}, el.button({type: 'button', 'aria-label': `Revoke ${who}`, onClick: () => openDialog('revoke', {who})}, 'Revoke…')));
}
