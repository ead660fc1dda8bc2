// The dialog form that closes a session. dialog.js describes the structure of a form.
import {ApiError, get, namespacePath} from '../api.js';
import {el} from '../dom.js';
import {plural} from '../format.js';
import {withFailover} from '../write.js';
import {age} from './components.js';
import {exactText} from './exact-text.js';

const ENDED = 'The session has already ended.';
/** The lists in the holdings of a session, with their titles. */
const HOLDINGS = {locks: 'Holds', awaited_locks: 'Waits for', keys: 'Keys'};

export const SESSION_FORMS = {
  closeSession: {
    title: 'Close session',
    text: 'The keys of the session are deleted or released. Its locks pass to their next waiters when its client has noticed the loss, '
        + 'or at the latest after its TTL.',
    subject: ({namespace, id}) => `session ${id} in ${namespace}`,
    load: async values => ({session: await findSession(values) ?? await Promise.reject(new ApiError(ENDED))}),
    fields: sessionFields,
    action: 'Close session',
    save: (write, {namespace, session: {id, holdings}}) => write('DELETE', `${namespacePath(namespace)}/sessions/${id}?if_etag=${holdings.etag}`),
    findConflict,
    success: ({id}) => `Closed session ${id}`,
    revision: () => null,
  },
};

/** Says who opened a session, and from where. Returns '' if the session is older than the feature level that records it. */
export function openerOf({opened_by: caller, address}) {
  return address && `${caller || 'anonymous'} from ${address}`;
}

async function findSession({namespace, id}) {
  const query = new URLSearchParams({session_id: id, with_holdings: true});
  const {sessions} = await withFailover(origin => get(origin, `${namespacePath(namespace)}/sessions?${query}`));
  return sessions.find(each => each.id === id);
}

/** `lock` is the lock whose holder the user has selected, if any. */
function sessionFields({session, lock}) {
  const {name, opened_at_unix_millis: openedAt, holdings} = session;
  const lists = Object.entries(HOLDINGS).filter(([list]) => holdings[list].length > 0);
  return [
    lock && !holdings.locks.includes(lock) && el.p({class: 'notice warn'}, 'This session no longer holds ', exactText(lock), '.'),
    el.dl({class: 'facts'},
        el.dt(null, 'Name'), el.dd(null, exactText(name)),
        openedAt !== '0' && [el.dt(null, 'Opened'), el.dd(null, age(openedAt), ` by ${openerOf(session)}`)],
        lists.map(([list, title]) => [el.dt(null, title), el.dd(null, names(holdings[list]))])),
    holdings.omitted > 0
        ? el.p({class: 'notice warn'}, `${plural(holdings.omitted, 'further name')} of locks or keys cannot be listed: there are too many, or you may not read them.`)
        : lists.length === 0 && el.p(null, 'The session has no locks and no keys.'),
  ];
}

function names(list) {
  return list.length > 0 && list.map(name => el.div(null, exactText(name)));
}

async function findConflict(values, {reason}) {
  if (reason !== 'CONDITION_FAILED') {
    return reason === 'SESSION_NOT_FOUND' ? {text: ENDED, values: null} : null;
  }
  const session = await findSession(values);
  return session === undefined ? {text: ENDED, values: null} : {
    text: 'The session has acquired or released a lock or key since this form was opened.',
    rows: Object.entries(HOLDINGS).map(([list, title]) => [title, ...[values.session, session].map(each => names(each.holdings[list]))]),
    values: {session},
  };
}
