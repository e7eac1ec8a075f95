import { Refusal } from './api.js';
import { showChanges } from './changes.js';
import { Cluster } from './cluster.js';
import { showAnswered, showLost } from './connection.js';
import { element, reveal, say } from './dom.js';
import { showHeadline } from './headline.js';
import { showMembers } from './member-table.js';
import { showNodes } from './nodes.js';
import { Poll } from './poll.js';
import { openedPools, showServices, whenOpened } from './services.js';
import { hideSignIn, showSignIn, whenSignedIn } from './sign-in.js';
import { chosenPool, showSlots, whenChosen } from './slots.js';

/** Looks at the cluster and shows it. */
const main = element('figures', HTMLElement);
const source = element('source', HTMLElement);

let cluster = new Cluster();
const poll = new Poll(look);

whenOpened(() => poll.now());
whenChosen(() => poll.now());
whenSignedIn(() => {
  cluster = new Cluster();
  poll.now();
});
poll.now();

/** @returns {Promise<'seen' | 'lost' | 'stop'>} */
async function look() {
  try {
    show(await cluster.look(openedPools(), chosenPool()));
  } catch (failure) {
    if (failure instanceof Refusal && failure.unknownCaller) {
      signOut(failure.message);
      return 'stop';
    }
    showLost(failure instanceof Error ? failure.message : String(failure));
    return 'lost';
  }
  showAnswered();
  return 'seen';
}

/** @param {import('./cluster.js').Figures} figures */
function show(figures) {
  const { status, troubled, moreTroubled, slots, changes } = figures;
  const silent = new Set(status.nodes.filter((node) => !node.reachable).map(({ node }) => node));
  hideSignIn();
  showHeadline(figures);
  reveal(source, true);
  showServices(figures, silent);
  const place = element('troubled', HTMLElement);
  reveal(place, troubled.length > 0);
  reveal(element('troubled-none', HTMLElement), troubled.length === 0);
  reveal(element('troubled-more', HTMLElement), moreTroubled);
  if (troubled.length > 0) showMembers(place, '', troubled, silent, true);
  showNodes(status);
  reveal(main, true);
  showSlots(status.pools, slots);
  showChanges(changes);
}

/** @param {string} reason */
function signOut(reason) {
  reveal(main, false);
  reveal(source, false);
  showAnswered();
  say(element('headline', HTMLElement), 'Who are you?');
  showSignIn(reason);
}
