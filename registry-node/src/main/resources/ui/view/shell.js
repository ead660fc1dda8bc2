// The frame around every page: navigation, connection status, cluster-wide warnings and the theme switch.
import {ORIGIN, host} from '../api.js';
import {el} from '../dom.js';
import {number, timeZone} from '../format.js';
import {impliedNamespace, missingPermission} from '../permissions.js';
import {dataAge, isStale, outage} from '../quorum.js';
import {to} from '../route.js';
import {changed, homeOf, originOf, state} from '../state.js';
import {canFailOver} from '../watch.js';
import {isSigningIn, missedMembersNotice, namespaceAdvice, signInPage, signInStatus, userMenu} from './access.js';
import {historyPage} from './change-history.js';
import {clusterPage} from './cluster.js';
import {empty} from './components.js';
import {dialogView} from './dialog.js';
import {eventsPage} from './events.js';
import {federationPage, foreignNamespacePage, mirrorWarning} from './federation.js';
import {hostPage, hostsPage} from './hosts.js';
import {instancePage} from './instance.js';
import {locksPage} from './locks.js';
import {lossesPage} from './losses.js';
import {mirrorPage} from './mirror.js';
import {overridesPage} from './overrides.js';
import {overviewPage} from './overview.js';
import {searchPage} from './search.js';
import {servicePage} from './service.js';
import {servicesPage} from './services.js';
import {tokensPage} from './tokens.js';

const PAGES = {
  overview: overviewPage,
  cluster: clusterPage,
  services: servicesPage,
  service: servicePage,
  instance: instancePage,
  hosts: hostsPage,
  host: hostPage,
  search: searchPage,
  overrides: overridesPage,
  locks: locksPage,
  sessions: locksPage,
  keys: locksPage,
  federation: federationPage,
  mirror: mirrorPage,
  events: eventsPage,
  history: historyPage,
  losses: lossesPage,
  tokens: tokensPage,
  notFound: notFoundPage,
};
/** The pages that show one namespace of this cluster. */
const NAMESPACE_PAGES = ['services', 'service', 'instance', 'overrides', 'locks', 'sessions', 'keys', 'events'];
/** A lost connection is reported only after this time, because failover is usually quicker. */
const FAILOVER_MILLIS = 2_000;
const THEMES = ['auto', 'light', 'dark'];

export function shell() {
  const problem = state.authError === null ? outage() : null;
  return el.div({class: `shell ${problem ? 'degraded' : ''}`},
      el.a({class: 'skip', href: '#main', onClick: skipToContent}, 'Skip to content'),
      el.header({class: 'top'},
          el.a({class: 'brand', href: to('overview'), 'aria-label': 'Service registry'},
              el.img({src: 'icon.svg', alt: '', width: 26, height: 26}), el.span(null, 'Service registry')),
          el.nav({'aria-label': 'Pages'}, link('overview', 'Overview'), link('services', 'Services', 'service', 'instance'), link('hosts', 'Hosts', 'host'),
              link('search', 'Search'), link('overrides', 'Overrides'), link('locks', 'Locks and keys', 'sessions', 'keys'),
              link('federation', 'Federation', 'mirror'), link('events', 'Events', 'history', 'losses'), link('cluster', 'Cluster'), link('tokens', 'Tokens')),
          connectionStatus(problem),
          userMenu(),
          timeZoneButton(),
          themeButton()),
      el.main({id: 'main', tabindex: -1}, missedMembersNotice(), isSigningIn() ? signInPage() : isStatusKnown() ? [
        problem ? outageNotice(problem) : warnings(),
        mirrorWarning(),
        NAMESPACE_PAGES.includes(state.route.page) && homeOf(state.route.namespace) ? foreignNamespacePage() : PAGES[state.route.page](),
        canFailOver() ? null : noFailoverNote(),
      ] : el.p({key: 'loading', class: 'loading'}, 'Loading…')),
      el.p({class: `toast ${state.toast ? '' : 'none'}`, role: 'status'}, state.toast,
          state.toast ? el.button({type: 'button', class: 'plain-button', 'aria-label': 'Dismiss', onClick: dismissToast}, '✕') : null),
      dialogView(showsPage()));
}

/** Returns false while the sign-in form or a loading message replaces the page. */
export function showsPage() {
  return !isSigningIn() && isStatusKnown();
}

/** Returns true once the user and the cluster status are known. A page waits for this, because a late warning would shift it down. */
function isStatusKnown() {
  return state.caller !== undefined && (state.members !== null || state.membersError !== '');
}

function skipToContent(event) {
  event.preventDefault();
  document.getElementById('main').focus();
}

function dismissToast() {
  state.toast = '';
  changed();
}

function link(page, text, ...subpages) {
  const isCurrent = state.route.page === page || subpages.includes(state.route.page);
  const {namespace} = state.route;
  return el.a({href: namespace === impliedNamespace() ? to(page) : to(page, namespace), 'aria-current': isCurrent ? 'page' : undefined}, text);
}

/** The age is outside the alert, so that screen readers do not announce it every second. */
function outageNotice({tone, text}) {
  return el.p({class: `notice alarm ${tone}`}, el.span({role: 'alert'}, text), ' ', el.span({class: 'age'}, dataAge().sentence));
}

function connectionStatus(problem) {
  const {phase, origin, node, revision} = state.connection;
  if (problem?.tone === 'bad') {
    return statusPill('unavailable', problem.label, dataAge().short);
  }
  if (state.authError !== null || (phase === 'denied' && state.caller !== undefined)) {
    return statusPill('', state.authError === null ? 'No permission to watch' : signInStatus(), '');
  }
  if (phase === 'foreign') {
    return statusPill('', 'Remote namespace', '');
  }
  if (phase === 'live') {
    return isStale() ? statusPill('reconnecting', `${node} has no majority`, dataAge().short) : statusPill('live', `Live from ${node}`, `revision ${number(revision)}`);
  }
  return phase !== 'reconnecting' ? statusPill('connecting', `Connecting to ${host(origin)}…`, '') : statusPill(phase, `Reconnecting to ${host(origin)}…`, dataAge().short);
}

/** Screen readers announce changes of the label, but not of the detail, which changes constantly. */
function statusPill(style, label, detail) {
  return el.p({class: `connection ${style}`}, el.span({class: 'dot', 'aria-hidden': 'true'}), el.span({role: 'status'}, label), el.span({class: 'dim'}, detail));
}

function warnings() {
  const {phase, error, since, node} = state.connection;
  return [
    phase === 'reconnecting' && Date.now() - since > FAILOVER_MILLIS ? el.p({class: 'notice warn'}, `Connection lost: ${error}. ${dataAge().sentence}`) : null,
    phase === 'connecting' && error ? el.p({class: 'notice bad'}, error) : null,
    phase === 'denied' && !missingPermission('DISCOVER', state.route.service) ? el.p({class: 'notice info'}, error) : null,
    namespaceAdvice(),
    phase === 'live' && isStale() ? el.p({class: 'notice warn'}, `${node} cannot reach a majority, and other nodes may have newer data. ${dataAge().sentence}`) : null,
  ];
}

function noFailoverNote() {
  const {members} = state.members;
  if (members.some(each => originOf(each) === ORIGIN)) {
    return el.p({class: 'dim note'}, 'This page cannot fail over to another node: that requires members whose HTTP addresses are host names or IPv4 addresses.');
  }
  return el.p({class: 'dim note'}, `This page connects only to ${location.host}. Unless that is a load balancer, use a member’s address for automatic failover: `,
      members.filter(each => each.http_address !== '').map((each, i) =>
          [i > 0 ? ', ' : '', el.a({href: `${originOf(each)}/ui/${location.hash}`, rel: 'noreferrer'}, each.http_address)]), '.');
}

function timeZoneButton() {
  return el.button({
    type: 'button',
    class: 'theme',
    title: state.localTime ? 'Show times in UTC' : 'Show times in the time zone of this browser',
    onClick: () => {
      state.localTime = !state.localTime;
      localStorage.setItem('localTime', state.localTime);
      changed();
    },
  }, timeZone());
}

function themeButton() {
  return el.button({
    type: 'button',
    class: 'theme',
    'aria-label': `Theme: ${state.theme}`,
    title: 'Switch between the system, light and dark themes',
    onClick: () => {
      state.theme = THEMES[(THEMES.indexOf(state.theme) + 1) % THEMES.length];
      document.documentElement.dataset.theme = state.theme;
      localStorage.setItem('theme', state.theme);
      changed();
    },
  }, {auto: '◐', light: '☀', dark: '☾'}[state.theme], el.span(null, ` ${state.theme}`));
}

function notFoundPage() {
  return el.section(null, el.header({class: 'page'}, el.h1({tabindex: -1}, 'Page not found')),
      empty(state.route.error && el.p(null, state.route.error), el.a({href: to('overview')}, 'Go to the overview')));
}
