import { ApiError, call, NoResponse } from './api.js';
import { onOlderChanges } from './changes.js';
import { showConnected, showDisconnected, showSignedOut } from './connection.js';
import { element, setVisible } from './dom.js';
import { showFilters } from './filters.js';
import { showMessage } from './layout.js';
import { NodePage } from './node-page.js';
import { OverviewPage } from './overview-page.js';
import { Poll } from './poll.js';
import { onNavigation, place, restoreScroll } from './route.js';
import { ServicePage } from './service-page.js';
import { hideSignIn, onCredentialsChanged, showSignIn } from './sign-in.js';

/** The entry point: polls the data of the page that the URL names, and renders it. */
const PAGES = { overview: OverviewPage, service: ServicePage, node: NodePage };

const main = element('main', HTMLElement);
let page = open();
let authorised = false;
/** Counts the changes of URL and credentials. A response to a request from before the latest one is discarded. */
let epoch = 0;
const poll = new Poll(refresh);

onNavigation(() => {
  if (place().kind !== page.place.kind || place().name !== page.place.name) page = open();
  restart();
});
onCredentialsChanged(() => {
  authorised = false;
  page = open();
  restart();
});
onOlderChanges(() => poll.now());
restart();

function open() {
  showMessage('Loading …');
  return new PAGES[place().kind](place());
}

function restart() {
  epoch++;
  main.ariaBusy = 'true';
  showFilters();
  poll.now();
}

/** @returns {Promise<'ok' | 'failed' | 'stop'>} */
async function refresh() {
  const started = epoch;
  try {
    // Make one call first, so that missing credentials cause one rejection and not one per call.
    if (!authorised) await call('GetClusterStatus', { brief: true });
    if (started !== epoch) return 'ok';
    authorised = true;
    hideSignIn();
    setVisible('search-form', true);
    const show = await page.load();
    if (started !== epoch) return 'ok';
    show();
    restoreScroll();
  } catch (failure) {
    return started === epoch ? explain(failure) : 'ok';
  } finally {
    if (started === epoch && main.ariaBusy) main.ariaBusy = null;
  }
  showConnected();
  return 'ok';
}

/**
 * @param {unknown} failure
 * @returns {'ok' | 'failed' | 'stop'}
 */
function explain(failure) {
  const { kind, name } = page.place;
  if (failure instanceof NoResponse) {
    showDisconnected('Not responding', 'This node is not responding. Open the same page on another node.');
    return 'failed';
  }
  if (!(failure instanceof ApiError)) {
    reportError(failure);
    showDisconnected('No current data', "This page cannot show the node's response. Reload it, or open it on another node.");
    return 'failed';
  }
  if (failure.needsSignIn) {
    authorised = false;
    showMessage('Authentication required');
    setVisible('search-form', false);
    showSignedOut();
    showSignIn(failure.message);
    return 'stop';
  }
  if (failure.code === 'NOT_FOUND' && kind !== 'overview') {
    showMessage(`There is no ${kind} '${name}'`, `It does not exist or has been deleted. ${kind === 'node' ? failure.message : 'Search for it, or return to the overview.'}`);
    // A service that is created under this name must not inherit the cached data.
    page = new PAGES[kind](page.place);
    showConnected();
    return 'ok';
  }
  showDisconnected('No current data', `This node cannot supply current data: ${failure.message}`);
  return 'failed';
}
