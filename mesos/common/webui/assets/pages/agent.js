// One agent: what it has and who has it, what runs there, and what an operator can do with it.

import { address, agentPath, call, get, poll } from '../api.js';
import { h, show } from '../dom.js';
import { ago, bytes, count, cpuTime, duration, named, nanoseconds, percent, RESOURCES } from '../format.js';
import { ask, card, facts, heading, id, link, loading, problem, tell, usage } from '../parts.js';
import { agentState, labels } from './agents.js';
import { affectedAgents, describe, severity, withConditions } from './conditions.js';
import { askToDrain } from './drain.js';
import { taskList } from './tasks.js';

export default function page(body, { arguments: [agentId], signal }) {
  const above = { path: [['Agents', '#/agents']] };
  const top = h('div', {}, heading(agentId, above), loading());
  const executors = h('div');
  const tasks = taskList({ only: { agent_id: { value: agentId } } }, signal);
  show(body, top, executors, h('h2', { class: 'between' }, 'Tasks ', tasks.note), tasks.bar, tasks.element);
  poll(4000, () => Promise.all([get('slaves', { slave_id: agentId }, signal), affectedAgents(signal)]), ([{ slaves, recovered_slaves: [recovered] }, affected]) => {
    const [agent] = withConditions(slaves, affected);
    if (!agent) {
      show(top, heading(recovered?.hostname ?? agentId, above), h('div', { class: 'problem' }, h('strong', {}, 'This agent is not registered'),
        h('p', {}, recovered ? 'The agent was registered before this master was elected. It will be marked unreachable unless it reregisters in time.'
          : 'The agent was removed, is unreachable, or never registered. An unreachable agent reregisters automatically when it reconnects.')));
      return;
    }
    show(top, heading(agent.hostname, { ...above, note: agentState(agent), actions: actions(agent) }), health(agent), details(agent));
  }, (error) => show(top, heading(agentId, above), problem(error)), signal);
  let before = new Map();
  poll(3000, () => get(agentPath(agentId, 'monitor/statistics'), {}, signal), (all) => {
    show(executors, usageOfExecutors(agentId, all, before));
    before = new Map(all.map((one) => [one.framework_id + one.executor_id, one.statistics]));
  }, (error) => show(executors, error.status !== 404 && card('Executors', problem(error, 'Failed to load resource usage'))), signal);
}

function health({ conditions }) {
  return conditions.length > 0 && h('section', { class: 'card flush needs-attention' }, h('h2', {}, 'Conditions'),
    h('table', { 'aria-label': 'Conditions' }, h('tbody', {}, conditions.map((condition) => h('tr', { 'data-key': `${condition.kind} ${condition.subject}` },
      h('td', {}, severity(condition)), h('td', { class: 'text wrap' }, describe(condition)), h('td', { class: 'end' }, ago(nanoseconds(condition.since))))))));
}

function details(agent) {
  const place = agent.domain?.fault_domain;
  return h('div', { class: 'cards two' },
    card('Allocated resources', usage(agent.used_resources, agent.resources, agent.offered_resources), reservations(agent)),
    card('Details', facts([
      ['Agent ID', id(agent.id)],
      ['Address', h('code', {}, agent.pid)],
      ['Version', agent.version],
      ['Registered', ago(agent.registered_time)],
      ['Reregistered', agent.reregistered_time && ago(agent.reregistered_time)],
      ['Region and zone', place && `${place.region?.name}, ${place.zone?.name}`],
      ['Attributes', Object.keys(agent.attributes ?? {}).length > 0 && labels({ attributes: agent.attributes })],
      ['Ports', agent.resources.ports],
      ['Capabilities', agent.capabilities?.map((name) => h('span', { class: 'label' }, name.toLowerCase().replaceAll('_', ' ')))],
    ]), h('p', { class: 'actions left' },
      h('a', { class: 'button', href: `#/agents/${encodeURIComponent(agent.id)}/log` }, 'Agent log'),
      h('a', { class: 'button', href: address(agentPath(agent.id, 'state')), target: '_blank', rel: 'noopener' }, 'State (JSON)'))));
}

function reservations(agent) {
  const reserved = Object.entries(agent.reserved_resources ?? {});
  if (reserved.length === 0) return null;
  return [h('h3', {}, 'Reserved'), facts(reserved.map(([role, has]) => [h('a', { href: link.role(role) }, role),
    Object.entries(has).filter(([, value]) => value).map(([name, value]) => (name in RESOURCES ? named(name, value) : `${name} ${value}`)).join(', ')]))];
}

function actions(agent) {
  const machine = { hostname: agent.hostname, ip: agent.pid.replace(/^.*@/, '').replace(/:\d+$/, '').replace(/^\[|\]$/g, '') };
  const agent_id = { value: agent.id };
  return [
    agent.deactivated && h('button', { type: 'button', onclick: () => ask({
      title: `Reactivate ${agent.hostname}?`,
      text: 'Its resources will be offered again. Tasks that are already being killed will still terminate.',
      action: 'Reactivate',
      danger: false,
      run: async () => {
        await call('REACTIVATE_AGENT', { agent_id });
        tell(`${agent.hostname} was reactivated.`);
      },
    }) }, 'Reactivate…'),
    !agent.drain_info && h('button', { type: 'button', onclick: () => askToDrain(agent) }, 'Drain…'),
    h('a', { class: 'button', href: `#/maintenance?hostname=${encodeURIComponent(machine.hostname)}&ip=${encodeURIComponent(machine.ip)}` }, 'Maintenance…'),
    h('button', { type: 'button', class: 'danger', onclick: () => ask({
      title: `Mark ${agent.hostname} as gone?`,
      text: 'Do this only if the machine will never return. All of its tasks will be marked as gone, and the agent will be shut down if it reregisters. This cannot be undone.',
      action: 'Mark as gone',
      run: async () => {
        await call('MARK_AGENT_GONE', { agent_id });
        tell(`${agent.hostname} was marked as gone.`);
      },
    }) }, 'Mark as gone…'),
  ];
}

function usageOfExecutors(agentId, all, before) {
  if (all.length === 0) return null;
  const rows = all.map((one) => {
    const now = one.statistics;
    const last = before.get(one.framework_id + one.executor_id);
    const passed = last ? now.timestamp - last.timestamp : 0;
    return { ...one, cpus: passed > 0 ? (cpuTime(now) - cpuTime(last)) / passed : undefined, mem: now.mem_rss_bytes ?? now.mem_total_bytes };
  }).sort((a, b) => (b.mem ?? 0) - (a.mem ?? 0));
  const share = (part, whole) => (part === undefined || !whole ? '' : ` · ${percent(part / whole)}`);
  return h('section', { class: 'card flush' }, h('h2', {}, 'Executors', h('small', { class: 'dim' }, `${count(rows.length)} running, current usage`)),
    h('div', { class: 'scroll' }, h('table', { 'aria-label': 'Executors' },
      h('thead', {}, h('tr', {}, ['Executor', 'CPU usage', 'Memory usage', 'CPU time', 'Sandbox'].map((title, index) => h('th', { class: index > 0 && 'end', scope: 'col' }, title)))),
      h('tbody', {}, rows.slice(0, 200).map((one) => h('tr', { 'data-key': one.framework_id + one.executor_id },
        h('td', { class: 'wide' }, one.executor_id),
        h('td', { class: 'end' }, one.cpus === undefined ? '…' : count(one.cpus), h('span', { class: 'dim low1' }, share(one.cpus, one.statistics.cpus_limit))),
        h('td', { class: 'end' }, bytes(one.mem), h('span', { class: 'dim low1' }, share(one.mem, one.statistics.mem_limit_bytes))),
        h('td', { class: 'end' }, duration(cpuTime(one.statistics))),
        h('td', { class: 'end' }, h('a', { href: link.files(agentId, `/framework/${one.framework_id}/executor/${one.executor_id}/latest`) }, 'Files'))))))));
}
