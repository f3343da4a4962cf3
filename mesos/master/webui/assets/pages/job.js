// One job: its rollout, runs and instances, and the actions on it.

import { poll } from '../api.js';
import { h, show } from '../dom.js';
import { exact } from '../format.js';
import { ask, card, facts, heading, id, link, loading, problem } from '../parts.js';
import { Table } from '../table.js';
import { isOnMaster, progress, request, stateBadge } from './jobs/common.js';

/**
 * @typedef {import('./jobs/common.js').Summary} Summary
 * @typedef {{index: number, run: number, state: string, version: number, reason: ?string, task_id: ?string,
 *   previous_task_id: ?string, hostname: ?string, ports: Record<string, number>}} Instance
 * @typedef {{command: ?string, args: string[], image: ?string, user: string, role: string,
 *   resources: {cpus: number, mem: string}, schedule: ?{cron: string, time_zone: ?string}}} Spec
 * @typedef {{summary: Summary, spec: Spec, framework_id: string, instances: Instance[],
 *   runs: {number: number, time: number, state: string}[]}} Status
 */

const RUNS_SHOWN = 5;

/** @type {(body: HTMLElement, place: {arguments: string[], signal: AbortSignal}) => void} */
export default function page(body, { arguments: [name], signal }) {
  const path = `jobs/${encodeURIComponent(name)}`;
  /** @type {(more: object) => Element} */
  const title = (more) => heading(name, /** @type {object} */ ({ path: [['Jobs', '#/jobs']], ...more }));
  const top = h('div', { class: 'column' }, title({}), loading());
  let framework = '';
  const table = instanceTable((task) => (isOnMaster ? h('a', { href: link.task(framework, task) }, task) : task), signal);
  show(body, top, table.element);

  /** @type {(action: string, content: object) => Promise<void>} */
  const send = async (action, content) => {
    await request(`${path}/${action}`, { method: 'POST', body: JSON.stringify(content) });
    refresh();
  };
  /** @type {(status: Status) => void} */
  const draw = (status) => {
    const { state, rollout } = status.summary;
    framework = status.framework_id;
    show(top, title({ note: stateBadge(state), actions: actions(status.summary, send) }),
      rollout.error && problem({ message: rollout.error }, 'The last change failed'), details(status));
    table.set(status.instances);
  };
  /** @type {(error: Error) => void} */
  const fail = (error) => {
    show(top, title({}), problem(error, 'Failed to load the job'));
    table.set([]);
  };
  const refresh = poll(1000, () => request(path, { signal }), draw, fail, signal);
}

/** @type {(taskCell: (task: string) => unknown, signal: AbortSignal) => Table} */
function instanceTable(taskCell, signal) {
  /** @type {{name: string, title: string, low?: number, wide?: boolean, by?: (it: Instance) => unknown, cell: (it: Instance) => unknown}[]} */
  const columns = [
    { name: 'index', title: 'Instance', by: (it) => it.index - it.run * 1e6, cell: (it) => (it.run ? `${it.index} (run ${it.run})` : it.index) },
    { name: 'state', title: 'State', by: (it) => it.state, cell: (it) => stateBadge(it.state) },
    { name: 'version', title: 'Version', low: 1, by: (it) => it.version, cell: (it) => it.version },
    { name: 'task', title: 'Task', low: 2, cell: (it) => (it.task_id ?? it.previous_task_id) && taskCell(String(it.task_id ?? it.previous_task_id)) },
    { name: 'host', title: 'Host', low: 1, by: (it) => it.hostname ?? '', cell: (it) => it.hostname },
    { name: 'ports', title: 'Ports', low: 1, cell: (it) => Object.entries(it.ports).map((port) => port.join('=')).join(', ') },
    { name: 'reason', title: 'Reason', wide: true, cell: (it) => h('span', { title: it.reason }, it.reason) },
  ];
  /** @type {(it: Instance) => string} */
  const key = (it) => it.task_id ?? `${it.run}/${it.index}`;
  return new Table(columns, { label: 'Instances', key, empty: () => 'No instances.' }, signal);
}

/** @type {(status: Status) => Element} */
function details({ summary, spec, runs }) {
  const command = spec.command ?? spec.args.join(' ');
  return h('div', { class: 'cards two' },
    card('Status', facts([
      ['Version', summary.version],
      ['Running', `${summary.healthy} of ${summary.count}`],
      ['Rollout', summary.kind === 'service' && summary.rollout.state.replace('_', ' ')],
      ['Progress', progress(summary)],
      ['Next run', summary.next_run && exact(summary.next_run)],
      ...runs.slice(-RUNS_SHOWN).reverse().map((run) => [`Run ${run.number}`, [stateBadge(run.state), ` ${exact(run.time)}`]]),
    ])),
    card('Definition', facts([
      ['Kind', summary.kind],
      ['Command', command && id(command)],
      ['Image', spec.image],
      ['Schedule', spec.schedule && `${spec.schedule.cron} (${spec.schedule.time_zone ?? 'UTC'})`],
      ['Resources', `${spec.resources.cpus} CPUs, ${spec.resources.mem}`],
      ['User', spec.user],
      ['Role', spec.role],
    ])));
}

/** @type {(job: Summary, send: (action: string, content: object) => Promise<void>) => unknown[]} */
function actions({ name, kind, count, state }, send) {
  /** @type {(action: string, text: string, more?: object) => Element} */
  const button = (action, text, more = {}) => {
    const danger = action === 'Stop';
    const dialog = { title: `${action} ${name}?`, text, action, danger, run: () => send(action.toLowerCase(), {}), ...more };
    return h('button', { type: 'button', class: danger && 'danger', onclick: () => ask(dialog) }, `${action}…`);
  };
  return [
    kind !== 'batch' && button('Scale', 'The next job file that you apply sets the count again.', {
      fields: [{ label: 'Instances', name: 'count', type: 'number', min: 0, required: true, value: count }],
      run: (/** @type {{count: string}} */ form) => send('scale', { count: Number(form.count) }),
    }),
    button('Restart', kind === 'service' ? 'A rolling update will replace all tasks.' : 'Active runs will be canceled, and a new run will start.'),
    state !== 'stopped' && button('Stop', 'Its tasks will be killed. Restart starts it again.'),
  ];
}
