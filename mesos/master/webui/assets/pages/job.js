// One job: its rollout, runs and instances, and the actions on it.

import { poll } from '../api.js';
import { h, show } from '../dom.js';
import { ask, card, facts, heading, id, link, loading, problem } from '../parts.js';
import { Table } from '../table.js';
import { isOnMaster, isService, outage, progress, request, stateBadge, zonedTime } from './jobs/common.js';
import { historyCard, rollbackPreview } from './jobs/history.js';

/**
 * @typedef {import('./jobs/common.js').Summary} Summary
 * @typedef {import('./jobs/history.js').History} History
 * @typedef {{index: number, run: number, state: string, version: number, reason: ?string, task_id: ?string,
 *   agent_id: ?string, previous_agent_id: ?string, previous_task_id: ?string, hostname: ?string, ports: Record<string, number>,
 *   is_group?: boolean, previous_is_group?: boolean}} Instance
 * @typedef {{command: ?string, args: string[], image: ?string, user: string, role: string,
 *   resources: {cpus: number, mem: string}, schedule: ?{cron: string, every: ?string, time_zone: ?string}}} Spec
 * @typedef {{summary: Summary, spec: Spec, full_spec?: Spec, framework_id: string, master: ?string, warning: ?string,
 *   versions: number[], instances: Instance[],
 *   runs: {number: number, time: number, state: string}[]}} Status
 */

const RUNS_SHOWN = 5;

/** @type {(body: HTMLElement, place: {arguments: string[], signal: AbortSignal}) => void} */
export default function page(body, { arguments: [name], signal }) {
  const path = `jobs/${encodeURIComponent(name)}`;
  /** @type {(more: object) => Element} */
  const title = (more) => heading(name, /** @type {object} */ ({ path: [['Jobs', '#/jobs']], ...more }));
  const top = h('div', { class: 'column' }, title({}), loading());
  /** @type {?Status} */
  let latest = null;
  const table = instanceTable(() => latest, signal);
  const errors = h('div', {});
  const past = h('div', {});
  const data = h('div', { class: 'column' }, top, table.element, past);
  show(body, errors, data);
  /** @type {?History} */
  let history = null;
  let historyOf = '';
  let loadedAt = 0;

  /**
   * Also reads the history, if a version or its result has changed.
   * @type {() => Promise<Status>}
   */
  const load = async () => {
    const status = /** @type {Status} */ (await request(path, { signal }));
    const key = JSON.stringify([status.versions, status.summary.version, status.summary.count, status.summary.rollout.state]);
    if (key !== historyOf) {
      history = /** @type {History} */ (await request(`history/${encodeURIComponent(name)}`, { signal }));
      historyOf = key;
      past.replaceChildren(historyCard(history));
    }
    return status;
  };

  /** @type {(action: string, content: object) => Promise<void>} */
  const send = async (action, content) => {
    await request(`${path}/${action}`, { method: 'POST', body: JSON.stringify(content) });
    refresh();
  };
  /** @type {(status: Status) => void} */
  const draw = (status) => {
    const { state, rollout } = status.summary;
    latest = status;
    loadedAt = Date.now();
    show(errors);
    data.classList.remove('outdated');
    const failed = rollout.error && rollout.failed_task?.task_id;
    show(top, title({ note: stateBadge(state), actions: actions(status, () => history, send) }),
      status.warning && problem({ message: status.warning }, 'The states of the tasks may be outdated'),
      rollout.error && problem({ message: rollout.error }, 'The last change failed'),
      failed && h('p', {}, 'Failed task, with its output: ', masterLink(status, link.task(status.framework_id, failed), failed)),
      details(status));
    table.set(status.instances);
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
  const task = instance.task_id ?? instance.previous_task_id;
  const agent = instance.task_id ? instance.agent_id : instance.previous_agent_id;
  if (!status || !task || !agent) return null;
  const isGroup = instance.task_id ? instance.is_group : instance.previous_is_group;
  const sandbox = `/framework/${status.framework_id}/executor/${task}/latest${isGroup ? `/tasks/${task}` : ''}`;
  /** @type {(name: string) => unknown} */
  const file = (name) => masterLink(status, `#/agents/${encodeURIComponent(agent)}/log?path=${encodeURIComponent(`${sandbox}/${name}`)}`, name);
  return [file('stdout'), ' ', file('stderr')];
}

/** @type {(status: () => ?Status, signal: AbortSignal) => Table} */
function instanceTable(status, signal) {
  /** @type {{name: string, title: string, low?: number, wide?: boolean, by?: (it: Instance) => unknown, cell: (it: Instance) => unknown}[]} */
  const columns = [
    { name: 'index', title: 'Instance', by: (it) => it.index - it.run * 1e6, cell: (it) => (it.run ? `${it.index} (run ${it.run})` : it.index) },
    { name: 'state', title: 'State', by: (it) => it.state, cell: (it) => stateBadge(it.state) },
    { name: 'version', title: 'Version', low: 1, by: (it) => it.version, cell: (it) => it.version },
    { name: 'task', title: 'Task', low: 2, cell: (it) => taskCell(status(), it) },
    { name: 'logs', title: 'Logs', low: 2, cell: (it) => logsCell(status(), it) },
    { name: 'host', title: 'Host', low: 1, by: (it) => it.hostname ?? '', cell: (it) => it.hostname },
    { name: 'ports', title: 'Ports', low: 1, cell: (it) => Object.entries(it.ports).map((port) => port.join('=')).join(', ') },
    { name: 'reason', title: 'Reason', wide: true, cell: (it) => h('span', { title: it.reason }, it.reason) },
  ];
  /** @type {(it: Instance) => string} */
  const key = (it) => it.task_id ?? `${it.run}/${it.index}`;
  return new Table(columns, { label: 'Instances', key, empty: () => 'No instances.' }, signal);
}

/** @type {(status: Status) => Element} */
function details({ summary, spec: releasedSpec, full_spec: fullSpec, runs }) {
  const spec = fullSpec ?? releasedSpec;
  const command = spec.command ?? spec.args.join(' ');
  const zone = spec.schedule ? spec.schedule.time_zone ?? 'UTC' : undefined;
  return h('div', { class: 'cards two' },
    card('Status', facts([
      ['Version', summary.version],
      ['Running', `${summary.healthy} of ${summary.count}`],
      ['Rollout', isService(summary.kind) && summary.rollout.state.replace('_', ' ')],
      ['Progress', progress(summary)],
      ['Next run', summary.next_run && zonedTime(summary.next_run, zone)],
      ['Last success', summary.last_success && zonedTime(summary.last_success, zone)],
      ...runs.slice(-RUNS_SHOWN).reverse().map((run) => [`Run ${run.number}`, [stateBadge(run.state), ` ${zonedTime(run.time, zone)}`]]),
    ])),
    card('Definition', facts([
      ['Kind', summary.kind],
      ['Command', command && id(command)],
      ['Image', spec.image],
      ['Schedule', spec.schedule && (spec.schedule.every ? `every ${spec.schedule.every}` : `${spec.schedule.cron} (${zone})`)],
      ['Resources', `${spec.resources.cpus} CPUs, ${spec.resources.mem}`],
      ['User', spec.user],
      ['Role', spec.role],
    ])));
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
