import { call } from './api.js';
import { h, render, setVisible } from './dom.js';
import { searchText } from './filters.js';
import { count, DASH, formatInteger } from './format.js';
import { memberReason, timeInState } from './member-text.js';
import { parameter, pathOf, place, withParameters } from './route.js';
import { Table, TRAFFIC_COLUMNS } from './table.js';
import { choice, labelsView, note, statusView, toned } from './widgets.js';

/** The table of members, with each node's view of them. The overview lists only those that are out, suspect or deleted. */
const ROWS = { overview: 10, service: 50, node: 25 };
const NODES_NAMED_MAX = 5;
const PORTS_MAX = 4;

/** @type {[string, import('./widgets.js').Tone][]} */
const VIEWS = [['down', 'bad'], ['suspect', 'warn'], ['up', 'good'], ['unknown', 'idle'], ['unreachable', 'idle']];

/** @type {import('./table.js').Column<Api.MemberMatch & {unreachable: Set<string>}>[]} */
const COLUMNS = [
  { title: 'Member', sort: 'name', cell: nameCell },
  { title: 'State', sort: 'state', cell: (match) => perPort(match, stateLine) },
  { title: 'Last check', cell: (match) => perPort(match, checkLine) },
  { title: 'Address', sort: 'address', cell: ({ status: { member }, ports }) => h('span', { class: 'address' }, ports.length > 0 ? member.address.replace(/:\d+$/, '') : member.address) },
  { title: 'Seen by nodes', cell: (match) => perPortIfDifferent(match, ({ status }) => viewsCell(status.observations, match.unreachable)) },
  { title: 'Weight', sort: 'weight', number: true, cell: (match) => perPortIfDifferent(match, ({ status }) => weightCell(status)) },
  { title: 'Slots', sort: 'slots', number: true, cell: (match) => perPortIfDifferent(match, ({ status }) => [formatInteger(status.slots)]) },
];
const key = (/** @type {Api.MemberMatch} */ { status }) => String(status.member.id);
const withoutTraffic = new Table('members', 'member-', COLUMNS, key);
const withTraffic = new Table('members', 'member-', [...COLUMNS, ...TRAFFIC_COLUMNS], key);

/**
 * Fetches the page of members that the URL selects.
 * @param {import('./route.js').Place} scope
 */
export function loadMembers({ kind, name }) {
  if (kind === 'overview') return call('SearchMembers', { troubled: true, includeDeleted: true, withoutTraffic: true, page: withoutTraffic.page(ROWS[kind]) });
  return call('SearchMembers', { [kind]: name, text: searchText('member'), troubled: onlyTroubled(), includeDeleted: true, page: withTraffic.page(ROWS[kind]) });
}

/**
 * @param {Api.FoundMembers} result
 * @param {Api.ClusterStatus} status
 */
export function showMembers(result, { nodes }) {
  const { kind } = place();
  const table = kind === 'overview' ? withoutTraffic : withTraffic;
  const unreachable = new Set(nodes.filter((node) => !node.reachable).map(({ node }) => node));
  render('members-heading', kind === 'overview' ? 'Members out or suspect' : 'Members');
  setVisible('members-filters', kind !== 'overview');
  const option = (/** @type {string} */ value, /** @type {string} */ text) =>
    choice(withParameters({ 'member-state': value, 'member-page': '' }), Boolean(value) === onlyTroubled(), text);
  render('member-states', option('', 'all'), option('out', 'out or suspect'));
  const filtered = searchText('member') !== '' || onlyTroubled();
  const clear = h('a', { href: withParameters({ member: '', 'member-state': '', 'member-page': '' }) }, 'Clear the filters');
  render('members-status', filtered ? [`${count(result.total, 'member matches', 'members match')}.`, ' ', clear] : result.total === 0 && 'There are no members yet.');
  render('members', result.total > 0 && table.view(result.members.map((match) => ({ ...match, unreachable }))), table.pager(result, ROWS[kind]));
}

function onlyTroubled() {
  return parameter('member-state') === 'out';
}

/** @param {Api.MemberMatch} match */
function nameCell(match) {
  const { status, service, standby } = match;
  const { pool, name, labels } = status.member;
  const linked = place().kind !== 'service' && service !== '';
  const title = h(linked ? 'a' : 'span', { class: 'name', href: linked && pathOf('service', service) }, place().kind === 'service' ? name : `${pool}/${name}`);
  return [title, ...labelsView(labels), note(standby ? '' : memberReason(match))];
}

/**
 * Returns one line for each port that has its own health. Of many ports, it shows those with a problem first.
 * @param {Api.MemberMatch} match
 * @param {(port: Api.MemberMatch) => import('./dom.js').Child[]} line
 */
function perPort(match, line) {
  const { ports } = match;
  const healthy = (/** @type {Api.MemberMatch} */ port) => Number(toned(port.state).tone === 'good');
  const shown = ports.length > PORTS_MAX ? ports.toSorted((one, other) => healthy(one) - healthy(other)).slice(0, PORTS_MAX) : ports;
  const lines = (ports.length > 0 ? shown : [match]).map((port) => h('span', { class: 'line' }, port.port && [h('span', { class: 'port' }, port.port), ' '], line(port)));
  return [...lines, note(ports.length > shown.length ? `and ${count(ports.length - shown.length, 'more port', 'more ports')}` : '')];
}

/**
 * Returns what all ports have in common, or else one line for each.
 * @param {Api.MemberMatch} match
 * @param {(port: Api.MemberMatch) => import('./dom.js').Child[]} line
 */
function perPortIfDifferent(match, line) {
  const texts = match.ports.map((port) => JSON.stringify(line(port), (name, value) => (name === 'title' ? undefined : value)));
  return new Set(texts).size > 1 ? perPort(match, line) : line(match);
}

/** @param {Api.MemberMatch} match */
function stateLine(match) {
  return [statusView(match.state), ' ', h('span', { class: 'muted time' }, timeInState(match))];
}

/** @param {Api.MemberMatch} match */
function checkLine({ lastCheck, standby }) {
  if (!lastCheck) return [DASH];
  // A standby is expected to fail the primary's check.
  return [h('span', { class: !lastCheck.success && !standby && 'bad' }, lastCheck.detail)];
}

/** @param {Api.MemberStatus} status */
function weightCell({ member, effectiveWeight, balance }) {
  const percent = balance?.weightPercent ?? 100;
  return [effectiveWeight, effectiveWeight !== member.weight && h('span', { class: 'muted' }, ` of ${member.weight}`), note(percent < 100 ? `${percent} % used` : '')];
}

/**
 * Groups the nodes by their view of a member. Many nodes that agree with the majority are only counted.
 * @param {Api.MemberObservation[]} observations
 * @param {Set<string>} unreachable
 */
function viewsCell(observations, unreachable) {
  return VIEWS.map(([view, tone]) => {
    const group = observations.filter((observation) => (unreachable.has(observation.observer) ? 'unreachable' : viewOf(observation)) === view);
    const counted = group.length > Math.max(NODES_NAMED_MAX, observations.length / 2);
    const nodes = counted ? `${group.length} nodes` : group.map(({ observer }) => observer).join(', ');
    const title = group.map(({ observer, detail }) => `${observer}: ${detail}`).join('; ');
    return group.length > 0 && h('span', { key: view, class: 'view', title }, h('span', { class: tone }, view), ` ${nodes}`);
  });
}

/** @param {Api.MemberObservation} observation */
function viewOf({ health, suspicion }) {
  if (health === 'HEALTH_DOWN') return 'down';
  if (suspicion === 'SUSPICION_SUSPECT') return 'suspect';
  return health === 'HEALTH_UP' ? 'up' : 'unknown';
}
