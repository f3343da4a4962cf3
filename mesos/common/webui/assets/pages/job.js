// One job: what is wrong with it, its instances, their output and its history, and the actions on it.

import { poll } from '../api.js';
import { h, show } from '../dom.js';
import { ask, card, facts, heading, id, link, loading, problem } from '../parts.js';
import { Table } from '../table.js';
import { isService, outage, progress, stateBadge, urgency, zonedTime } from './jobs/common.js';
import { eventsCard, logLinks, Reasons } from './jobs/explanation.js';
import { historyCard, rollbackPreview } from './jobs/history.js';
import { limitCell, Memory, memoryCard, memoryCell } from './jobs/memory.js';
import { outputCard } from './jobs/output.js';
import { isOnMaster, JobServer } from './jobs/server.js';

/**
 * @typedef {import('./jobs/common.js').Summary} Summary
 * @typedef {import('./jobs/history.js').History} History
 * @typedef {import('./jobs/explanation.js').Explanation} Explanation
 * @typedef {import('./jobs/output.js').Source} Source
 * @typedef {{index: number, run: number, state: string, version: number, reason: ?string, task_id: ?string,
 *   agent_id: ?string, previous_agent_id: ?string, previous_task_id: ?string, hostname: ?string, ports: Record<string, number>,
 *   is_group?: boolean, previous_is_group?: boolean, previous_failed_container?: string}} Instance
 * @typedef {{command: ?string, args: string[], image: ?string, user: string, role: string, init?: {name: string}[], sidecars?: {name: string}[],
 *   resources: {cpus: number, mem: string}, schedule: ?{cron: string, every: ?string, time_zone: ?string}}} Spec
 * @typedef {{summary: Summary, spec: Spec, full_spec?: Spec, framework_id: string, master: ?string, warning: ?string,
 *   versions: number[], instances: Instance[],
 *   runs: {number: number, time: number, state: string}[]}} Status
 */

const RUNS_SHOWN = 5;

/** @type {(body: HTMLElement, place: {arguments: string[], query: URLSearchParams, signal: AbortSignal}) => void} */
export default function page(body, { arguments: [name], query, signal }) {
  const server = new JobServer(query.get('server'), signal);
  const encoded = encodeURIComponent(name);
  const instance = /^\d+$/.test(query.get('instance') ?? '') ? Number(query.get('instance')) : null;
  /** @type {(more: object) => Element} */
  const title = (more) => (instance === null
    ? heading(name, /** @type {object} */ ({ path: [['Jobs', '#/jobs']], ...more }))
    : heading(`${name}, instance ${instance}`, /** @type {object} */ ({ path: [['Jobs', '#/jobs'], [name, server.link(name)]], ...more })));
  /** @type {?Status} */
  let latest = null;
  /** @type {?Memory} */
  let memory = null;
  /** @type {(index: number) => string} */
  const linkOf = (index) => `${server.link(name)}${server.link(name).includes('?') ? '&' : '?'}instance=${index}`;
  const table = instanceTable(() => latest, () => memory, linkOf, signal);
  const reasons = new Reasons(signal);
  const [errors, top, about, use, output, events, past] = [1, 2, 3, 4, 5, 6, 7].map(() => h('div', { class: 'column' }));
  show(top, title({}), loading());
  const data = h('div', { class: 'column' }, top, reasons.element, h('div', { class: 'cards two' }, about, isOnMaster && use), table.element, output, events, past);
  show(body, errors, data);
  /** @type {?History} */
  let history = null;
  let historyOf = '';
  let loadedAt = 0;

  /** @type {(version: number) => Promise<string>} */
  const readFile = async (version) => /** @type {{file: string}} */ (await server.read(`definitions/${encoded}?version=${version}`)).file;
  /**
   * Also reads the history, if a version or its result has changed.
   * @type {() => Promise<[Status, ?Explanation]>}
   */
  const load = async () => {
    const status = /** @type {Status} */ (await server.read(`jobs/${encoded}`));
    const explanation = server.readIfSupported(`explain/${encoded}${instance === null ? '' : `?instance=${instance}`}`);
    const key = JSON.stringify([status.versions, status.summary.version, status.summary.count, status.summary.rollout.state]);
    const [explained, stored] = await Promise.all([explanation, key === historyOf ? null : server.readIfSupported(`history/${encoded}`)]);
    historyOf = key;
    if (stored) {
      history = /** @type {History} */ (stored);
      past.replaceChildren(historyCard(history, readFile));
    }
    return [status, /** @type {?Explanation} */ (explained)];
  };

  /** @type {(action: string, content: object) => Promise<void>} */
  const send = async (action, content) => {
    await server.act(name, action, content);
    refresh();
  };
  const rows = () => latest?.instances.filter((row) => instance === null || row.index === instance) ?? [];
  const drawMemory = () => {
    if (memory) show(use, memoryCard(memory));
    table.set(rows());
  };
  /** @type {(status: Status) => void} */
  const watchTasks = (status) => {
    const prefix = instance === null ? `${name}.` : `${name}.${instance}.`;
    memory = new Memory({ framework_id: status.framework_id, prefix }, (task) => ['', task], drawMemory, signal);
    const spec = status.full_spec ?? status.spec;
    const containers = [...spec.init ?? [], ...spec.sidecars ?? []].map((member) => member.name);
    output.append(outputCard((container) => sources(status, rows(), container), containers, signal));
  };
  /** @type {(loaded: [Status, ?Explanation]) => void} */
  const draw = ([status, explanation]) => {
    const { state, rollout } = status.summary;
    latest = status;
    loadedAt = Date.now();
    show(errors);
    data.classList.remove('outdated');
    /** @type {import('./jobs/explanation.js').MasterLink} */
    const toMaster = (target, text) => masterLink(status, target, text);
    show(top, title({ note: stateBadge(state), actions: instance === null && actions(status, () => history, send) }),
      status.warning && problem({ message: status.warning }, 'The states of the tasks may be outdated'),
      rollout.error && !explanation && problem({ message: rollout.error }, 'The last change failed'));
    show(about, details(status));
    if (explanation) {
      reasons.set(explanation, toMaster);
      show(events, eventsCard(explanation.events, instance, toMaster));
    }
    if (isOnMaster && !memory && status.framework_id) watchTasks(status);
    table.set(rows());
  };
  /** @type {(error: Error) => void} */
  const fail = (error) => {
    show(errors, outage(error, 'Failed to load the job', loadedAt));
    data.classList.toggle('outdated', loadedAt > 0);
    if (!latest) show(top, title({}));
  };
  const refresh = poll(1000, load, draw, fail, signal);
}

/**
 * Returns the sandbox of a row's task, or else of its last one. By default it is that of the container that has failed.
 * @type {(status: Status, row: Instance, container?: string) => ?Source}
 */
function sandboxOf(status, row, container) {
  const isLive = row.task_id !== null;
  const task = row.task_id ?? row.previous_task_id;
  const agent = isLive ? row.agent_id : row.previous_agent_id;
  if (!task || !agent) return null;
  const member = container || (isLive ? undefined : row.previous_failed_container);
  const label = member ? `${task}.${member}` : task;
  const isGroup = member || (isLive ? row.is_group : row.previous_is_group);
  return { task: label, agent, isLive, directory: `/framework/${status.framework_id}/executor/${task}/latest${isGroup ? `/tasks/${label}` : ''}` };
}

/** @type {(status: Status, rows: Instance[], container: string) => Source[]} */
function sources(status, rows, container) {
  const started = rows.filter((row) => row.state !== 'staging' || container).toSorted((a, b) => b.run - a.run);
  const live = new Set(rows.filter((row) => row.task_id).map((row) => `${row.run}/${row.index}`));
  return started.filter((row) => row.task_id || !live.has(`${row.run}/${row.index}`)).flatMap((row) => sandboxOf(status, row, container) ?? []);
}

/**
 * Links to a page of the master's web UI, or returns only the text if the master is unknown.
 * @type {(status: Status, page: string, text: string) => unknown}
 */
function masterLink({ master }, page, text) {
  if (isOnMaster) return h('a', { href: page }, text);
  return master ? h('a', { href: `${location.protocol}//${master}/${page}` }, text) : text;
}

/** @type {(status: ?Status, instance: Instance) => unknown} */
function taskCell(status, instance) {
  const task = instance.task_id ?? instance.previous_task_id;
  return status && task && masterLink(status, link.task(status.framework_id, task), task);
}

/**
 * Links to the files on the agent, which outlast the master's record of the task.
 * @type {(status: ?Status, instance: Instance) => unknown}
 */
function logsCell(status, instance) {
  const sandbox = status && sandboxOf(status, instance);
  return status && sandbox && logLinks(sandbox.agent, sandbox.directory, (page, text) => masterLink(status, page, text));
}

/** @type {(status: () => ?Status, memory: () => ?Memory, linkOf: (index: number) => string, signal: AbortSignal) => Table} */
function instanceTable(status, memory, linkOf, signal) {
  /** @type {(it: Instance) => import('./jobs/memory.js').Use | undefined} */
  const use = (it) => (it.task_id ? memory()?.uses.get(it.task_id) : undefined);
  /** @type {{name: string, title: string, low?: number, wide?: boolean, by?: (it: Instance) => unknown, cell: (it: Instance) => unknown}[]} */
  const columns = [
    { name: 'index', title: 'Instance', by: (it) => it.index - it.run * 1e6, cell: (it) => h('a', { href: linkOf(it.index) }, it.run ? `${it.index} (run ${it.run})` : it.index) },
    { name: 'state', title: 'State', by: (it) => urgency(it.state), cell: (it) => stateBadge(it.state) },
    { name: 'version', title: 'Version', low: 1, by: (it) => it.version, cell: (it) => it.version },
    { name: 'task', title: 'Task', low: 2, cell: (it) => taskCell(status(), it) },
    { name: 'logs', title: 'Logs', low: 2, cell: (it) => logsCell(status(), it) },
    { name: 'host', title: 'Host', low: 1, by: (it) => it.hostname ?? '', cell: (it) => it.hostname },
    { name: 'ports', title: 'Ports', low: 1, cell: (it) => Object.entries(it.ports).map((port) => port.join('=')).join(', ') },
    { name: 'memory', title: 'Memory / request', low: 1, by: (it) => -(use(it)?.used ?? 0), cell: (it) => memoryCell(use(it)) },
    { name: 'limit', title: 'Limit', low: 2, cell: (it) => limitCell(use(it)) },
    { name: 'reason', title: 'Reason', wide: true, cell: (it) => h('span', { title: it.reason }, it.reason) },
  ];
  /** @type {(it: Instance) => string} */
  const key = (it) => it.task_id ?? `${it.run}/${it.index}`;
  return new Table(columns.filter(({ name }) => isOnMaster || !['memory', 'limit'].includes(name)), { label: 'Instances', key, empty: () => 'No instances.' }, signal);
}

/** @type {(status: Status) => Element} */
function details({ summary, spec: releasedSpec, full_spec: fullSpec, runs }) {
  const spec = fullSpec ?? releasedSpec;
  const command = spec.command ?? spec.args.join(' ');
  const zone = spec.schedule ? spec.schedule.time_zone ?? 'UTC' : undefined;
  return card('Status', facts([
    ['Version', summary.version],
    ['Running', `${summary.healthy} of ${summary.count}`],
    ['Rollout', isService(summary.kind) && summary.rollout.state.replace('_', ' ')],
    ['Progress', progress(summary)],
    ['Next run', summary.next_run && zonedTime(summary.next_run, zone)],
    ['Last success', summary.last_success && zonedTime(summary.last_success, zone)],
    ...runs.slice(-RUNS_SHOWN).reverse().map((run) => [`Run ${run.number}`, [stateBadge(run.state), ` ${zonedTime(run.time, zone)}`]]),
    ['Kind', summary.kind],
    ['Command', command && id(command)],
    ['Image', spec.image],
    ['Schedule', spec.schedule && (spec.schedule.every ? `every ${spec.schedule.every}` : `${spec.schedule.cron} (${zone})`)],
    ['Resources', `${spec.resources.cpus} CPUs, ${spec.resources.mem}`],
    ['User', spec.user],
    ['Role', spec.role],
  ]));
}

/** @type {(status: Status, history: () => ?History, send: (action: string, content: object) => Promise<void>) => unknown[]} */
function actions({ summary: { name, kind, count, state }, versions }, history, send) {
  /** @type {(action: string, text: string, more?: object) => Element} */
  const button = (action, text, more = {}) => {
    const danger = action === 'Stop';
    const dialog = { title: `${action} ${name}?`, text, action, danger, run: () => send(action.toLowerCase(), {}), ...more };
    return h('button', { type: 'button', class: danger && 'danger', onclick: () => ask(dialog) }, `${action}…`);
  };
  const askToRollBack = () => {
    const preview = h('span', {}, rollbackPreview(history(), ''));
    /** @type {(event: {target: HTMLInputElement}) => void} */
    const oninput = (event) => preview.replaceChildren(rollbackPreview(history(), event.target.value));
    ask(/** @type {Parameters<typeof ask>[0]} */ (/** @type {unknown} */ ({
      title: `Roll back ${name}?`,
      text: [`Stored versions: ${versions.join(', ')}. `, preview],
      action: 'Roll back',
      danger: false,
      fields: [{ label: 'Version', name: 'version', type: 'number', min: 1, hint: 'Leave empty for the last one that succeeded.', oninput }],
      run: (/** @type {{version: string}} */ form) => send('rollback', { version: form.version ? Number(form.version) : null }),
    })));
  };
  return [
    state === 'awaiting_promotion' && button('Promote', 'The other instances will get the version of the canaries.'),
    kind !== 'batch' && kind !== 'system' && button('Scale', 'The next job file that you apply sets the count again, unless it has keep_count.', {
      fields: [{ label: 'Instances', name: 'count', type: 'number', min: 0, required: true, value: count }],
      run: (/** @type {{count: string}} */ form) => send('scale', { count: Number(form.count) }),
    }),
    button('Restart', isService(kind) ? 'A rolling update will replace all tasks.' : 'Active runs will be canceled, and a new run will start.'),
    versions.length > 1 && h('button', { type: 'button', onclick: askToRollBack }, 'Roll back…'),
    state !== 'stopped' && button('Stop', 'Its tasks will be killed. Restart starts it again.'),
  ];
}
