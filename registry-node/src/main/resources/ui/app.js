// The entry point: connects routing, data loading and rendering.
import {el, render} from './dom.js';
import {takeDraft} from './drafts.js';
import {impliedNamespace, missingPermission} from './permissions.js';
import {refresh, startPolling} from './polling.js';
import {parseRoute} from './route.js';
import {startSignIn} from './sign-in.js';
import {changed, closeWork, onChange, resetPage, state} from './state.js';
import {openDialog, syncDialog} from './view/dialog.js';
import {shell, showsPage} from './view/shell.js';
import {watchRoute} from './watch.js';

const app = document.getElementById('app');
let focusPending = false;

onChange(() => {
  if (hasLostNamespace()) {
    navigate();
  }
  restoreDraft();
  render(shell(), app);
  syncDialog(showsPage());
  if (focusPending) {
    focusPending = false;
    (document.querySelector('#main .query input') ?? document.querySelector('#main h1'))?.focus();
  }
});

function restoreDraft() {
  const {dialog, newToken = state.newToken} = takeDraft() ?? {};
  state.newToken = newToken;
  if (dialog) {
    openDialog(dialog.name, dialog.values);
  }
}

function routeInUrl() {
  return parseRoute(location.hash, impliedNamespace());
}

/** Returns true if the URL names no namespace, and the user may not see the one that is open, but another one. */
function hasLostNamespace() {
  return missingPermission('DISCOVER') !== '' && routeInUrl().namespace !== state.route.namespace;
}

/** Returns true if a route differs from the current one only in the tab. The top of the page and the focus then stay as they are. */
function isOtherTab({tab, namespace, service}) {
  const {route} = state;
  return Boolean(tab && route.tab) && namespace === route.namespace && service === route.service;
}

function navigate() {
  const route = routeInUrl();
  const keepResources = isOtherTab(route);
  state.route = route;
  resetPage(keepResources);
  const {instanceId, service, host, page, tab} = route;
  document.title = [instanceId, service, host, tab ?? page, 'Service registry'].filter(Boolean).join(' · ');
  watchRoute(refresh);
  refresh();
  changed();
}

const signInError = await startSignIn();
window.addEventListener('hashchange', () => {
  focusPending = !isOtherTab(routeInUrl());
  closeWork();
  navigate();
});
app.replaceChildren();
navigate();
state.signIn = signInError ? {error: signInError} : null;
startPolling();
render(el.p({class: 'loading'}, 'Loading…'), app);
