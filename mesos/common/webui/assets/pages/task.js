// One task: how it is, how it became so, and what it writes.

import { agentPath, extra, get, poll } from '../api.js';
import { line } from '../chart.js';
import { h, show } from '../dom.js';
import { ACTIVE_STATES, ago, amount, bytes, count, cpuTime, duration, exact, resource, state, STATES, sums, words } from '../format.js';
import { ask as confirm, card, facts, heading, id, link, loading, nameOf, problem, tell } from '../parts.js';
import { tail } from './log.js';

export default function page(body, { arguments: [framework, task], signal }) {
  const above = { path: [['Tasks', '#/tasks']] };
  const top = h('div', {}, heading(task, above), loading());
  const output = h('div');
  show(body, top, output);
  let followed = null;
  let command = null;
  const ask = () => extra('LIST_TASKS', { framework_id: { value: framework }, task_id: { value: task }, limit: 10 }, signal);
  const take = ({ tasks = [], frameworks, agents }) => {
    const told = tasks[0];
    if (!told) {
      show(top, heading(task, above), h('div', { class: 'problem' }, h('strong', {}, 'Task not found'),
        h('p', {}, 'The master retains only the most recently completed tasks of each framework, up to ', h('code', {}, '--max_completed_tasks_per_framework'), '. Tasks that completed before the master started are not listed.')));
      return;
    }
    show(top, heading(told.name || task, { ...above, note: state(told.state), actions: killButton(told) }), details(told, command, nameOf(frameworks), nameOf(agents)), tasks.length > 1 && h('p', { class: 'notice' }, 'This framework has reused this task ID. Showing the most recent task.'));
    const run = `${told.agent_id.value} ${sandbox(told)}`;
    if (followed !== run && told.statuses?.length > 0) {
      followed = run;
      // The output card reports an agent that cannot be reached.
      get(agentPath(told.agent_id.value, 'task-command'), { framework_id: framework, task_id: task }, signal)
        .then((found) => { ({ command } = found); refresh(); }, () => {});
      show(output, logs(told, signal));
      // It looks after itself from now on.
      top.querySelector('[data-own=use]').replaceChildren(use(told, signal));
    }
  };
  const refresh = poll(2000, ask, take, (error) => show(top, heading(task, above), problem(error)), signal);
}

/** Where the agent shows the files of a task. */
function sandbox(task) {
  const executor = task.executor_id?.value || task.task_id.value;
  const root = `/framework/${task.framework_id.value}/executor/${executor}/latest`;
  // Tasks of a group have a directory each in that of their executor.
  const nested = task.statuses?.some((status) => status.container_status?.container_id?.parent);
  return nested ? `${root}/tasks/${task.task_id.value}` : root;
}

function killButton({ framework_id, task_id, name, state: current }) {
  const run = async () => {
    await extra('KILL_TASK', { framework_id, task_id });
    tell(`Killing ${name}.`);
  };
  const dialog = { title: `Kill ${name}?`, text: 'Its framework may start another task in its place.', action: 'Kill task', run };
  return ACTIVE_STATES.includes(current) && current !== 'TASK_UNREACHABLE'
    && h('button', { type: 'button', class: 'danger', onclick: () => confirm(dialog) }, 'Kill…');
}

function details(task, command, framework, agent) {
  const container = task.statuses?.findLast((status) => status.container_status)?.container_status;
  const addresses = container?.network_infos?.flatMap((info) => info.ip_addresses ?? []).map((one) => one.ip_address);
  const ports = task.discovery?.ports?.ports?.map((port) => `${port.name ?? ''} ${port.number}${port.protocol ? `/${port.protocol}` : ''}`.trim());
  const used = sums(task.resources);
  const healthy = task.statuses?.findLast((status) => status.healthy !== undefined)?.healthy;
  return h('div', { class: 'cards two' },
    h('div', { class: 'column' }, card('Timeline', timeline(task)), h('div', { 'data-own': 'use' })),
    card('Details', facts([
      ['Task ID', id(task.task_id.value)],
      ['Framework', h('a', { href: link.framework(task.framework_id.value), title: task.framework_id.value }, framework(task.framework_id.value))],
      ['Agent', h('a', { href: link.agent(task.agent_id.value), title: task.agent_id.value }, agent(task.agent_id.value))],
      ['Executor', task.executor_id && id(task.executor_id.value)],
      ['User', task.user],
      ['Allocated', `${used.cpus ?? 0} CPUs, ${amount('mem', used.mem)}`],
      ['Other resources', task.resources?.filter(({ name }) => !['cpus', 'mem'].includes(name)).map(resource).join('; ')],
      ['Role', task.resources?.[0]?.allocation_info?.role],
      ['Healthy', healthy === undefined ? undefined : healthy ? 'yes' : h('b', { class: 'bad' }, 'no')],
      ['Container', container?.container_id && id(container.container_id.value)],
      ['Addresses', addresses?.join(', ')],
      ['Ports', ports?.join(', ')],
      ['Command', command && id(command)],
      ['Image', task.container?.docker?.image ?? task.container?.mesos?.image?.docker?.name],
      ['Labels', task.labels?.labels?.map(({ key, value }) => h('span', { class: 'label' }, key, value !== undefined && `=${value}`))],
    ]), h('p', {}, h('a', { class: 'button', href: link.files(task.agent_id.value, sandbox(task)) }, 'Browse sandbox'))));
}

/** The states of a task in their order, each with its reason and how long it lasted. */
function timeline(task) {
  const statuses = task.statuses ?? [];
  if (statuses.length === 0) return h('p', { class: 'dim' }, 'No status updates yet. The agent is fetching artifacts or waiting for the executor.');
  const now = Date.now() / 1000;
  return h('ol', { class: 'timeline' }, statuses.map((status, index) => {
    const next = statuses[index + 1]?.timestamp ?? (ACTIVE_STATES.includes(status.state) ? now : undefined);
    const source = [words(status.source), status.reason && words(status.reason)].filter(Boolean).join(': ');
    return h('li', { class: STATES[status.state]?.[1] },
      h('div', { class: 'row' }, state(status.state), status.healthy === false && h('span', { class: 'badge bad' }, 'unhealthy'), ago(status.timestamp), next && h('span', { class: 'dim' }, `for ${duration(next - status.timestamp)}`)),
      status.message && h('p', { class: 'message' }, status.message),
      h('p', { class: 'dim' }, `${exact(status.timestamp)}${source && ` · ${source}`}`));
  }));
}

/** What the executor of a task uses, as long as it runs. */
function use(task, signal) {
  const box = h('div');
  const executor = task.executor_id?.value || task.task_id.value;
  const [cpus, memory] = [[], []];
  let last = null;
  poll(2500, () => get(agentPath(task.agent_id.value, 'monitor/statistics'), {}, signal), (all) => {
    const now = all.find((one) => one.framework_id === task.framework_id.value && one.executor_id === executor)?.statistics;
    if (!now) {
      show(box);
      return;
    }
    const held = now.mem_rss_bytes ?? now.mem_total_bytes ?? 0;
    memory.push([now.timestamp, held]);
    if (last && now.timestamp > last.timestamp) cpus.push([now.timestamp, (cpuTime(now) - cpuTime(last)) / (now.timestamp - last.timestamp)]);
    last = now;
    const row = (name, value, limit, series, top) => h('li', {}, h('span', {}, name), line(series, { label: name, top }), h('span', { class: 'end' }, value, limit && h('small', { class: 'dim' }, ` of ${limit}`)));
    show(box, card('Resource usage', h('ul', { class: 'uses' },
      row('CPUs', cpus.length > 0 ? count(cpus.at(-1)[1]) : '…', now.cpus_limit && count(now.cpus_limit), cpus, now.cpus_limit),
      row('Memory', bytes(held), now.mem_limit_bytes && bytes(now.mem_limit_bytes), memory, now.mem_limit_bytes))));
  }, () => show(box), signal);
  return box;
}

function logs(task, signal) {
  const pane = h('div');
  const buttons = h('div', { class: 'tabs', role: 'group', 'aria-label': 'Output' });
  let leaving = new AbortController();
  signal.addEventListener('abort', () => leaving.abort());
  const open = (name) => {
    leaving.abort();
    leaving = new AbortController();
    show(buttons, ['stdout', 'stderr'].map((one) => h('button', { type: 'button', 'aria-pressed': String(one === name), onclick: () => open(one) }, one)));
    pane.replaceChildren(tail({ agent: task.agent_id.value, path: `${sandbox(task)}/${name}` }, leaving.signal));
  };
  open(task.state === 'TASK_FAILED' ? 'stderr' : 'stdout');
  return h('section', { class: 'card flush', 'data-own': 'output' }, h('h2', {}, 'Output', buttons), pane);
}
