// What is around every page: where it is, whether it is live, and how it looks.
import {HOME, host} from '../api.js';
import {OLD_MILLIS, UNKNOWN_AGE_MILLIS, canMove} from '../live.js';
import {duration, number, time} from '../format.js';
import {lack} from '../rights.js';
import {to} from '../route.js';
import {baseOf, changed, state} from '../state.js';
import {el} from '../tags.js';
import {alarm} from '../verdict.js';
import {isSigningIn, signInPage, whoAmI} from './access.js';
import {clusterPage} from './cluster.js';
import {dialogView} from './dialog.js';
import {eventsPage} from './events.js';
import {instancePage} from './instance.js';
import {overridesPage} from './overrides.js';
import {empty} from './parts.js';
import {servicePage} from './service.js';
import {servicesPage} from './services.js';

const PAGES = {cluster: clusterPage, services: servicesPage, service: servicePage, instance: instancePage, overrides: overridesPage, events: eventsPage, nowhere};
/** Another node is found within a moment: whoever reads is not to be disturbed for that. */
const NEWS_MILLIS = 2_000;
const THEMES = ['auto', 'light', 'dark'];

export function shell() {
  const trouble = state.refusal === null ? alarm() : null;
  return el.div({class: `shell ${trouble ? 'stuck' : ''}`},
      el.a({class: 'skip', href: '#main', onClick: skip}, 'Skip to the content'),
      el.header({class: 'top'},
          el.a({class: 'brand', href: to('cluster')}, el.img({src: 'icon.svg', alt: '', width: 26, height: 26}), 'Service registry'),
          el.nav({'aria-label': 'Pages'}, link('cluster', 'Cluster'), link('services', 'Services', 'service', 'instance'), link('overrides', 'Overrides'), link('events', 'Events')),
          connection(trouble),
          whoAmI(),
          themeButton()),
      el.main({id: 'main', tabindex: -1}, isSigningIn() ? signInPage() : isKnown() ? [
        trouble ? el.p({class: `notice alarm ${trouble.tone}`, role: 'alert'}, trouble.text) : warnings(),
        PAGES[state.route.page](),
        canMove() ? null : staysHere(),
      ] : el.p({key: 'loading', class: 'loading'}, 'Asking the nodes…')),
      el.p({class: `toast ${state.notice ? '' : 'none'}`, role: 'status'}, state.notice,
          state.notice ? el.button({type: 'button', class: 'plain-button', 'aria-label': 'Dismiss', onClick: dismiss}, '✕') : null),
      dialogView());
}

/** A page begins when it is known who calls, and whether the cluster serves: what says so is above all else, and would push it down. */
function isKnown() {
  return state.caller !== undefined && (state.members !== null || state.membersError !== '');
}

function skip(event) {
  event.preventDefault();
  document.getElementById('main').focus();
}

function dismiss() {
  state.notice = '';
  changed();
}

function link(page, text, ...others) {
  const current = state.route.page === page || others.includes(state.route.page);
  const {namespace} = state.route;
  return el.a({href: namespace === 'default' ? to(page) : to(page, namespace), 'aria-current': current ? 'page' : undefined}, text);
}

/** The node and the phase are read out when they change; the revision, which always does, is not. */
function connection(trouble) {
  const {phase, base, node, revision, since} = state.live;
  if (trouble?.tone === 'bad') {
    return pill('stuck-pill', state.live.alone ? 'No node answers' : 'No majority', since ? `stale since ${time(since)}` : `as ${node} has it`);
  }
  if (state.refusal !== null || phase === 'refused') {
    return pill('refused', state.refusal === null ? 'Not allowed to watch' : 'Not signed in', '');
  }
  if (isOld()) {
    return pill('reconnecting', `From ${node}, which is cut off`, isAgeUnknown() ? 'state of unknown age' : `state of ${duration(state.live.ageMillis)} ago`);
  }
  const where = {
    live: `Live from ${node}`,
    connecting: `Connecting to ${host(base)}…`,
    reconnecting: `Reconnecting to ${host(base)}…`,
  }[phase];
  const detail = {live: revision === null ? '' : `at revision ${number(revision)}`, connecting: '', reconnecting: `stale since ${since && time(since)}`}[phase];
  return pill(phase, where, detail);
}

function pill(tone, where, detail) {
  return el.p({class: `connection ${tone}`}, el.span({class: 'dot', 'aria-hidden': 'true'}), el.span({role: 'status'}, where), el.span({class: 'dim'}, detail));
}

function isAgeUnknown() {
  return state.live.ageMillis === UNKNOWN_AGE_MILLIS;
}

function isOld() {
  return state.live.phase === 'live' && state.live.ageMillis > OLD_MILLIS;
}

function warnings() {
  const {phase, why, since, ageMillis, node} = state.live;
  return [
    phase === 'reconnecting' && Date.now() - since > NEWS_MILLIS ? el.p({class: 'notice warn'}, `What is shown here is of ${time(since)}. ${why}.`) : null,
    phase === 'connecting' && why ? el.p({class: 'notice bad'}, why) : null,
    phase === 'refused' && !lack('DISCOVER') ? el.p({class: 'notice info'}, why) : null,
    isOld() ? el.p({class: 'notice warn'}, `${node} has had no majority ${isAgeUnknown() ? 'since it restarted' : `for ${duration(ageMillis)}`}: the others may know more.`) : null,
  ];
}

function staysHere() {
  return state.members.members.some(each => baseOf(each) === HOME)
      ? el.p({class: 'notice quiet'}, 'This page follows this node alone. To go on with another, it needs members whose HTTP addresses are '
          + 'host names or IPv4 addresses.')
      : otherName();
}

function otherName() {
  const links = state.members.members.filter(each => each.http_address !== '').map(each =>
      el.a({href: `${baseOf(each)}/ui/${location.hash}`, rel: 'noreferrer'}, each.http_address));
  return el.p({class: 'notice quiet'},
      `This page was opened at ${location.host}, which is none of the members’ HTTP addresses. `,
      'It follows this node alone: when this node goes, it cannot go on with another. ',
      links.length > 0 ? ['It can at ', links.map((link, i) => [i > 0 ? ', ' : '', link]), '.'] : null);
}

function themeButton() {
  return el.button({
    type: 'button',
    class: 'theme',
    'aria-label': `Colours: ${state.theme}`,
    title: 'Colours: as the system has them, light, or dark',
    onClick: () => {
      state.theme = THEMES[(THEMES.indexOf(state.theme) + 1) % THEMES.length];
      document.documentElement.dataset.theme = state.theme;
      localStorage.setItem('theme', state.theme);
      changed();
    },
  }, {auto: '◐', light: '☀', dark: '☾'}[state.theme], el.span(null, ` ${state.theme}`));
}

function nowhere() {
  return el.section(null, el.header({class: 'page'}, el.h1({tabindex: -1}, 'There is no such page')), empty(el.a({href: to('cluster')}, 'To the cluster')));
}
