import { copy, element, lines, list, part, setText, setVisible } from './dom.js';
import { enumLabel } from './format.js';

/** Renders the owned VIPs, those with a problem first. The section is hidden while BGP announces every VIP. */
const section = element('vips-section', HTMLElement);
const rows = element('vips', HTMLTableElement).tBodies[0];

/** @param {Api.ClusterStatus} status */
export function showVips({ vips }) {
  setVisible(section, vips.length > 0);
  const sorted = vips.toSorted((one, other) => Number(hasProblem(other)) - Number(hasProblem(one)));
  if (rows) list(rows, sorted, ({ address }) => address, () => copy('vip'), fill);
}

/** @param {Api.Vip} vip */
function hasProblem({ state, conflicts }) {
  return state === 'VIP_STATE_UNANSWERED' || conflicts.length > 0;
}

/**
 * @param {HTMLElement} row
 * @param {Api.Vip} vip
 */
function fill(row, vip) {
  setText(part(row, 'address'), vip.address);
  setText(part(row, 'listeners'), vip.listeners.join(', '));
  setText(part(row, 'segment'), vip.segment);
  setText(part(row, 'owner'), vip.owner || 'none');
  setText(part(row, 'state'), enumLabel(vip.state, 'VIP_STATE_'));
  part(row, 'state').classList.toggle('down', hasProblem(vip));
  lines(part(row, 'reasons'), [vip.reason, ...vip.conflicts].filter(Boolean));
}
