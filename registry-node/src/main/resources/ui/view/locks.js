// The "Locks and keys" page, with one tab each for the locks, sessions and keys of a namespace. The node filters and pages the lists.
import {el} from '../dom.js';
import {duration, number, plural} from '../format.js';
import {isOwnedByApplySet} from '../ownership.js';
import {missingPermission} from '../permissions.js';
import {lockListPath} from '../polling.js';
import {toWith} from '../route.js';
import {resource, state} from '../state.js';
import {toEditable} from '../values.js';
import {deniedNotice, partialNote} from './access.js';
import {actionButton, age, badge, dash, empty, field, namespaceField, pageLinks, setFilter, table, tabs, withResource} from './components.js';
import {openDialog} from './dialog.js';
import {exactText} from './exact-text.js';
import {basisOf} from './key-forms.js';
import {openerOf} from './session-forms.js';

/** The tabs by page name, each with the permission that lists its items. */
const TABS = {
  locks: {
    title: 'Locks',
    verb: 'LOCK',
    columns: [{text: 'Lock', class: 'clip'}, 'Holder', 'Acquired', {text: 'Value', class: 'clip'}, {text: 'Fencing token', class: 'right'},
      {text: 'Waiters', class: 'right'}, ''],
    items: ({locks}) => locks,
    row: lockRow,
    none: 'No lock is held in this namespace.',
  },
  sessions: {
    title: 'Sessions',
    verb: 'LOCK',
    columns: ['Session', {text: 'Name', class: 'clip'}, 'Opened by', 'Opened', 'TTL', {text: 'Locks and keys', class: 'clip'}, ''],
    items: ({sessions}) => sessions,
    row: sessionRow,
    none: 'No session is open in this namespace.',
  },
  keys: {
    title: 'Keys',
    verb: 'KV_READ',
    columns: [{text: 'Key', class: 'clip'}, {text: 'Value', class: 'clip wide'}, {text: 'Size', class: 'right'}, {text: 'Revision', class: 'right'}, 'Session', 'Owner', ''],
    items: ({entries}) => entries,
    row: keyRow,
    none: 'There are no keys in this namespace.',
  },
};
/** A longer value is collapsed to its start. */
const PREVIEW_CHARACTERS = 60;

export function locksPage() {
  const {page, namespace} = state.route;
  const tab = TABS[page];
  const unavailable = deniedNotice(tab.verb) ?? disabledNotice();
  const readOnly = page === 'keys' && missingPermission('KV_WRITE');
  return el.section(null,
      el.header({class: 'page'}, el.h1({tabindex: -1}, 'Locks and keys'),
          tabs(Object.entries(TABS).map(([name, {title}]) => [name, title])),
          page === 'keys' && !unavailable && !readOnly
              ? el.button({type: 'button', class: 'end primary', onClick: () => openDialog('createKey', {namespace, key: state.filter.text})}, 'Create key…')
              : null),
      el.div({class: 'tools'}, namespaceField(), unavailable ? null : prefixField()),
      unavailable ?? [
        el.div({'aria-busy': String(resource(page).path !== null && resource(page).path !== lockListPath(page))},
            withResource(page, page, response => list(tab, response))),
        partialNote(tab.verb),
        readOnly ? el.p({class: 'dim note'}, `Read-only: ${readOnly}.`) : null,
      ]);
}

function disabledNotice() {
  return resource('keys').reason === 'KV_DISABLED'
      ? el.p({class: 'notice info'}, `The key-value store is disabled on ${state.connection.node || 'this node'}. To use it, set kv.enabled: true on every node.`)
      : null;
}

function prefixField() {
  return field('Prefix', el.input({
    type: 'search',
    value: state.filter.text,
    placeholder: state.route.page === 'keys' ? 'Start of the key, such as config/' : 'Start of the name',
    maxlength: 512,
    spellcheck: false,
    autocomplete: 'off',
    onInput: event => setFilter('text', event.target.value),
  }));
}

function prefixParams() {
  return state.filter.text === '' ? {} : {q: state.filter.text};
}

function list({title, columns, items, row, none}, response) {
  const rows = items(response).map(item => row(item, response));
  const {after} = state.route.params;
  return [
    rows.length > 0 ? table(columns, rows, {label: title})
        : empty(after ? `No further ${title.toLowerCase()}.` : state.filter.text === '' ? none : `No ${title.toLowerCase()} match the prefix.`),
    pageLinks(prefixParams(), response.next_page_token),
  ];
}

function nameCell(name) {
  return el.th({scope: 'row', class: 'clip', title: name}, exactText(name));
}

function ageCell(unixMillis) {
  return el.td({class: 'number'}, Number(unixMillis) ? age(unixMillis) : dash());
}

function closeSessionCell(values, options) {
  return el.td({class: 'right actions'}, actionButton('Close session…', options, () => openDialog('closeSession', {namespace: state.route.namespace, ...values})));
}

/** The response omits the sessions on whose names the user lacks LOCK. During an upgrade, it may come from a node that lists none. */
function lockRow({name, session_id: id, acquired_at_unix_millis: acquiredAt, value, token, waiters}, {sessions}) {
  const session = sessions?.find(each => each.id === id);
  const denied = session || !sessions ? '' : 'You lack LOCK on the name of this session';
  return el.tr({key: name},
      nameCell(name),
      el.td({class: 'wrap'},
          session ? el.div(null, el.a({href: toWith({q: session.name}, 'sessions', state.route.namespace)}, exactText(session.name))) : null,
          el.div(null, session ? openerOf(session) : denied),
          el.div({class: 'dim'}, `session ${id}`)),
      ageCell(acquiredAt),
      el.td({class: 'clip', title: value}, value || dash()),
      el.td({class: 'number right'}, token),
      el.td({class: 'number right'}, number(waiters)),
      closeSessionCell({id, lock: name}, {label: `Close session of the holder of ${name}`, denied}));
}

function sessionRow(session) {
  const {id, name, opened_at_unix_millis: openedAt, ttl_millis: ttl, holdings} = session;
  return el.tr({key: id},
      el.th({scope: 'row', class: 'number'}, id),
      el.td({class: 'clip', title: name}, name ? exactText(name) : dash()),
      el.td({class: 'wrap'}, openerOf(session) || dash()),
      ageCell(openedAt),
      el.td({class: 'number'}, ttl === '0' ? el.span({class: 'dim'}, 'no TTL') : duration(Number(ttl))),
      el.td({class: 'clip'}, holdingsView(holdings)),
      closeSessionCell({id}, {label: `Close session ${id}`}));
}

function holdingsView({locks, awaited_locks: awaited, keys, omitted}) {
  const lines = [['holds', locks], ['waits for', awaited], ['key', keys]].flatMap(([verb, names]) => names.map(name => el.div(null, `${verb} `, exactText(name))));
  return omitted > 0 ? [lines, el.div({class: 'dim'}, `${number(omitted)} not listed`)] : lines.length > 0 ? lines : dash();
}

function keyRow(entry) {
  const {key, size, modified_revision: revision, session_id: session} = entry;
  const values = {namespace: state.route.namespace, key, ...basisOf(entry)};
  const missing = missingPermission('KV_WRITE', key);
  const button = (text, onClick) => el.button({type: 'button', 'aria-label': `${text} ${key}`, disabled: missing !== '', title: missing, onClick}, `${text}…`);
  return el.tr({key},
      nameCell(key),
      el.td({class: 'clip wide'}, valueView(entry)),
      el.td({class: 'number right'}, plural(size, 'byte')),
      el.td({class: 'number right'}, revision),
      el.td({class: 'number'}, session === '0' ? dash() : session),
      el.td(null, isOwnedByApplySet(values) ? badge('apply set', 'accent', 'registryctl apply manages this key.') : dash()),
      el.td({class: 'right actions'},
          button('Delete', () => openDialog('deleteKey', values)),
          button('Edit', () => openDialog('editKey', {...values, ...toEditable(entry)}))));
}

function valueView({value, text}) {
  const expandable = (summary, whole) => el.details({class: 'value'}, el.summary(null, summary), el.pre({class: 'mono wrap'}, whole));
  if (text === null) {
    return expandable(badge('binary', 'warn', 'Not UTF-8 text. Expand to see it as Base64.'), value);
  }
  const preview = el.span({class: 'mono'}, text.slice(0, PREVIEW_CHARACTERS));
  return text === '' ? el.span({class: 'dim'}, 'empty') : text.length > PREVIEW_CHARACTERS || /[\r\n]/.test(text) ? expandable(preview, text) : preview;
}
