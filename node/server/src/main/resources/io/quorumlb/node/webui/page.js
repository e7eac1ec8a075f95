import { ApiError } from './api.js';
import { showChanges } from './changes.js';
import { Cluster } from './cluster.js';
import { showConnected, showDisconnected } from './connection.js';
import { element, setText, setVisible } from './dom.js';
import { showHeadline } from './headline.js';
import { showMembers } from './member-table.js';
import { showNodes } from './nodes.js';
import { Poll } from './poll.js';
import { onToggle, openedPools, showServices } from './services.js';
import { hideSignIn, onCredentialsChanged, showSignIn } from './sign-in.js';
import { chosenPool, onPoolSelected, showSlots } from './slots.js';
import { showVips } from './vips.js';

/** The entry point: polls the cluster and renders it. */
const main = element('content', HTMLElement);
const source = element('source', HTMLElement);

let cluster = new Cluster();
const poll = new Poll(refresh);

onToggle(() => poll.now());
onPoolSelected(() => poll.now());
onCredentialsChanged(() => {
  cluster = new Cluster();
  poll.now();
});
poll.now();

/** @returns {Promise<'ok' | 'failed' | 'stop'>} */
async function refresh() {
  try {
    show(await cluster.refresh(openedPools(), chosenPool()));
  } catch (failure) {
    if (failure instanceof ApiError && failure.needsSignIn) {
      signOut(failure.message);
      return 'stop';
    }
    showDisconnected(failure instanceof Error ? failure.message : String(failure));
    return 'failed';
  }
  showConnected();
  return 'ok';
}

/** @param {import('./cluster.js').ClusterView} view */
function show(view) {
  const { status, troubled, moreTroubled, slots, changes } = view;
  const unreachable = new Set(status.nodes.filter((node) => !node.reachable).map(({ node }) => node));
  hideSignIn();
  showHeadline(view);
  setVisible(source, true);
  showServices(view, unreachable);
  const container = element('troubled', HTMLElement);
  setVisible(container, troubled.length > 0);
  setVisible(element('troubled-none', HTMLElement), troubled.length === 0);
  setVisible(element('troubled-more', HTMLElement), moreTroubled);
  if (troubled.length > 0) showMembers(container, '', troubled, unreachable, true);
  showNodes(status);
  showVips(status);
  setVisible(main, true);
  showSlots(status.pools, slots);
  showChanges(changes);
}

/** @param {string} reason */
function signOut(reason) {
  setVisible(main, false);
  setVisible(source, false);
  showConnected();
  setText(element('headline', HTMLElement), 'Authentication required');
  showSignIn(reason);
}
