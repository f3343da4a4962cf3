// The storage page: volumes, providers, snapshots and errors, for one page of agents at a time.

import { poll } from '../api.js';
import { h, show } from '../dom.js';
import { count } from '../format.js';
import { heading, loading, notice, problem } from '../parts.js';
import { filter, matches, Table } from '../table.js';
import { flatten, loadAgents, loadStorage, volumeName } from './storage/model.js';
import { errorList, providerCard, SNAPSHOT_COLUMNS, userName, VOLUME_COLUMNS } from './storage/views.js';

/** @import { Agent, Report, Row, Rows } from './storage/model.js' */

const AGENTS_PER_PAGE = 20;
const POLL_INTERVAL = 4000;

/** @type {Record<keyof Rows, string>} */
const TABS = { volumes: 'Volumes', providers: 'Providers', snapshots: 'Snapshots', errors: 'Errors' };
const TAB_NAMES = /** @type {(keyof Rows)[]} */ (Object.keys(TABS));

/**
 * @param {HTMLElement} body
 * @param {{query: URLSearchParams, signal: AbortSignal}} context
 */
export default function page(body, { query, signal }) {
  let tab = TAB_NAMES.find((name) => name === query.get('show')) ?? 'volumes';
  let words = '';
  let agentWords = '';
  let offset = 0;
  /** @type {Agent[] | null} */
  let agents = null;
  /** @type {Agent[]} */
  let shown = [];
  /** @type {Map<string, Report>} */
  let reports = new Map();
  let rows = flatten(shown, reports);
  let polling = new AbortController();
  let frame = 0;

  const empty = () => {
    if (!agents || shown.some(({ id }) => !reports.has(id))) return loading();
    if (rows[tab].length > 0) return `No matching ${tab}.`;
    return emptyState(tab, rows, agents.length > shown.length);
  };
  /** @param {Row<unknown>} row */
  const key = (row) => row.key;
  const volumes = new Table(VOLUME_COLUMNS, { label: 'Volumes', key, empty }, signal);
  volumes.element.classList.add('dense');
  const snapshots = new Table(SNAPSHOT_COLUMNS, { label: 'Snapshots', key, empty }, signal);
  const [pager, warnings, trouble, list, cards] = Array.from({ length: 5 }, () => h('div'));
  const tabs = h('div', { class: 'tabs', role: 'group', 'aria-label': 'Storage view' });

  /** @type {<T>(all: Row<T>[], texts: (item: T) => unknown[]) => Row<T>[]} */
  const matching = (all, texts) => (words ? all.filter((row) => matches(words, row.agent.hostname, row.provider, ...texts(row.item))) : all);

  const drawList = () => {
    const element = { volumes: volumes.element, snapshots: snapshots.element, providers: cards, errors: cards }[tab];
    if (list.firstChild !== element) list.replaceChildren(element);
    if (tab === 'volumes') {
      volumes.set(matching(rows.volumes, (it) => [it.name, it.id, it.role, it.profile, it.last_error?.message, ...(it.users ?? []).map(userName)]));
    } else if (tab === 'snapshots') {
      snapshots.set(matching(rows.snapshots, (it) => [it.name, it.id, volumeName(it.source), it.source?.role]));
    } else if (tab === 'providers') {
      const found = matching(rows.providers, (it) => [it.plugin, ...(it.pools ?? []).map(({ profile }) => profile)]);
      show(cards, found.length > 0 ? h('div', { class: 'cards two' }, found.map(providerCard)) : h('div', { class: 'list empty' }, empty()));
    } else {
      const found = matching(rows.errors, (it) => [it.subject, it.error.message]);
      show(cards, found.length > 0 ? errorList(found) : h('div', { class: 'list empty' }, empty()));
    }
  };

  const draw = () => {
    rows = flatten(shown, reports);
    show(tabs, TAB_NAMES.map((name) => h('button', { type: 'button', 'aria-pressed': String(tab === name), onclick: () => { tab = name; draw(); } },
      name === 'errors' && rows.errors.length > 0 && h('i', { class: 'bad', 'aria-hidden': 'true' }), TABS[name], h('span', { class: 'count' }, count(rows[name].length)))));
    show(warnings, skipped([...reports.values()]));
    drawList();
  };

  /** Selects the agents of the current page, and forgets the storage of all others. */
  const selectAgents = () => {
    const found = (agents ?? []).filter((agent) => matches(agentWords, agent.hostname, agent.id));
    if (offset >= found.length) offset = 0;
    shown = found.slice(offset, offset + AGENTS_PER_PAGE);
    reports = new Map([...reports].filter(([id]) => shown.some((agent) => agent.id === id)));
    /** @type {(text: string, to: number) => unknown} */
    const button = (text, to) => h('button', { type: 'button', disabled: to < 0 || to >= found.length, onclick: () => { offset = to; restart(); } }, text);
    show(pager, (agentWords || found.length > AGENTS_PER_PAGE) && h('div', { class: 'bar' },
      filter('Find agents by host or ID', agentWords, (/** @type {string} */ text) => { agentWords = text; offset = 0; restart(); }),
      button('Previous', offset - AGENTS_PER_PAGE), button('Next', offset + AGENTS_PER_PAGE),
      h('span', { class: 'dim' }, found.length > 0 ? `Agents ${count(offset + 1)}–${count(offset + shown.length)} of ${count(found.length)}` : 'No matching agents')));
    draw();
  };

  /** @type {(agent: Agent, report: Report) => void} */
  const receive = (agent, report) => {
    reports.set(agent.id, report);
    cancelAnimationFrame(frame);
    frame = requestAnimationFrame(draw);
  };

  /** Cancels the requests for the previous page of agents and starts polling the current one. */
  const restart = () => {
    polling.abort();
    polling = new AbortController();
    const current = AbortSignal.any([signal, polling.signal]);
    // Paging and typing reuse the agent list until the next poll.
    let reuse = agents !== null;
    poll(POLL_INTERVAL, async () => {
      if (!reuse) agents = await loadAgents(current);
      reuse = false;
      show(trouble);
      selectAgents();
      await loadStorage(shown, receive, current);
    }, () => {}, (/** @type {Error} */ error) => show(trouble, problem(error, 'Failed to load agents')), current);
  };

  show(body, heading('Storage'), h('div', { class: 'bar' }, filter('Filter by name, role, host or task', '', (/** @type {string} */ text) => { words = text; drawList(); }), tabs),
    pager, trouble, warnings, list);
  draw();
  restart();
}

/**
 * Explains why agents are missing from the lists.
 * @param {Report[]} reports
 */
function skipped(reports) {
  /** @param {number} number */
  const agents = (number) => (number === 1 ? '1 agent' : `${count(number)} agents`);
  const failed = reports.filter(({ failure }) => failure).length;
  const unsupported = reports.filter((report) => report.unsupported).length;
  return [
    failed > 0 && h('p', { class: 'failure', role: 'status' }, `The storage of ${agents(failed)} could not be loaded. See the Errors tab.`),
    unsupported > 0 && notice(`Skipped ${agents(unsupported)} whose version has no storage API.`),
  ];
}

/**
 * @param {keyof Rows} tab
 * @param {Rows} rows
 * @param {boolean} partial Whether the cluster has other agents.
 */
function emptyState(tab, rows, partial) {
  const where = partial ? ' on these agents' : '';
  /** @param {string} text */
  const code = (text) => h('code', { style: { display: 'inline-block' } }, text);
  if (tab === 'errors') return `No storage errors${where}.`;
  if (rows.providers.every(({ external }) => external)) {
    return [`No ${tab}${where}. To add a storage provider, start `, code('mesos agent'), ' or ', code('mesos local'), ' with ', code('--local_volumes')];
  }
  return [`No ${tab}${where}. Create one with `, code(tab === 'volumes' ? 'mesos volumes create data --size 1GB' : 'mesos volumes snapshot VOLUME')];
}
