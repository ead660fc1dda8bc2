// The entry point: connects routing, data loading and rendering.
import {el, render} from './dom.js';
import {refresh, startPolling} from './polling.js';
import {parseRoute} from './route.js';
import {startSignIn} from './sign-in.js';
import {changed, onChange, resetPage, state} from './state.js';
import {openDialogFromUrl, syncDialog} from './view/dialog.js';
import {shell, showsPage} from './view/shell.js';
import {watchRoute} from './watch.js';

const app = document.getElementById('app');
let focusPending = false;

onChange(() => {
  render(shell(), app);
  syncDialog(showsPage());
  if (focusPending) {
    focusPending = false;
    (document.querySelector('#main .query input') ?? document.querySelector('#main h1'))?.focus();
  }
});

function navigate() {
  state.route = parseRoute(location.hash);
  resetPage();
  const {instanceId, service, host, page} = state.route;
  document.title = [instanceId, service, host, page, 'Service registry'].filter(Boolean).join(' · ');
  watchRoute(refresh);
  refresh();
  changed();
  openDialogFromUrl(state.route.params);
}

const signInError = await startSignIn();
window.addEventListener('hashchange', () => {
  focusPending = true;
  navigate();
});
app.replaceChildren();
navigate();
state.signIn = signInError ? {error: signInError} : null;
startPolling();
render(el.p({class: 'loading'}, 'Loading…'), app);
