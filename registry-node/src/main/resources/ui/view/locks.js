// The "Locks and keys" page, with one tab each for the locks, sessions and keys of a namespace. The node filters and pages the lists.
import {el} from '../dom.js';
import {duration, number, plural} from '../format.js';
import {isOwnedByApplySet} from '../ownership.js';
import {missingPermission} from '../permissions.js';
import {lockListPath} from '../polling.js';
import {resource, state} from '../state.js';
import {toEditable} from '../values.js';
import {deniedNotice, partialNote} from './access.js';
import {badge, dash, empty, field, namespaceField, pageLinks, setFilter, table, tabs, withResource} from './components.js';
import {openDialog} from './dialog.js';

/** The tabs by page name, each with the permission that lists its items. */
const TABS = {
  locks: {
    title: 'Locks',
    verb: 'LOCK',
    columns: [{text: 'Lock', class: 'clip'}, 'Holder', {text: 'Value', class: 'clip'}, {text: 'Fencing token', class: 'right'}, {text: 'Waiters', class: 'right'}, ''],
    items: ({locks}) => locks,
    row: lockRow,
    none: 'No lock is held in this namespace.',
  },
  sessions: {
    title: 'Sessions',
    verb: 'LOCK',
    columns: ['Session', {text: 'Name', class: 'clip wide'}, 'TTL', ''],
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
      el.div({class: 'tools'}, namespaceField(), page === 'sessions' || unavailable ? null : prefixField()),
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
    placeholder: state.route.page === 'keys' ? 'Start of the key, such as config/' : 'Start of the lock name',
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
  const rows = items(response).map(row);
  const {after} = state.route.params;
  return [
    rows.length > 0 ? table(columns, rows, {label: title})
        : empty(after ? `No further ${title.toLowerCase()}.` : state.filter.text === '' ? none : `No ${title.toLowerCase()} match the prefix.`),
    pageLinks(prefixParams(), response.next_page_token),
  ];
}

function nameCell(name) {
  return el.th({scope: 'row', class: 'clip', title: name}, el.span({class: 'mono'}, name));
}

function closeSessionCell(id, about, label) {
  const values = {namespace: state.route.namespace, id, about};
  return el.td({class: 'right actions'}, el.button({type: 'button', 'aria-label': label, onClick: () => openDialog('closeSession', values)}, 'Close session…'));
}

function lockRow({name, session_id: session, value, token, waiters}) {
  return el.tr({key: name},
      nameCell(name),
      el.td({class: 'number'}, `session ${session}`),
      el.td({class: 'clip', title: value}, value || dash()),
      el.td({class: 'number right'}, token),
      el.td({class: 'number right'}, number(waiters)),
      closeSessionCell(session, `holder of ${name}`, `Close session of the holder of ${name}`));
}

function sessionRow({id, name, ttl_millis: ttl}) {
  return el.tr({key: id},
      el.th({scope: 'row', class: 'number'}, id),
      el.td({class: 'clip wide', title: name}, name ? el.span({class: 'mono'}, name) : dash()),
      el.td({class: 'number'}, ttl === '0' ? el.span({class: 'dim'}, 'no TTL') : duration(Number(ttl))),
      closeSessionCell(id, name || 'unnamed', `Close session ${id}`));
}

function keyRow(entry) {
  const {key, size, flags, modified_revision: revision, session_id: session} = entry;
  const values = {namespace: state.route.namespace, key, revision, session, flags};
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
