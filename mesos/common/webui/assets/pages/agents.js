// The agents, with what is in use of each.

import { extra, get, poll } from '../api.js';
import { meter } from '../chart.js';
import { h, show } from '../dom.js';
import { ago, amount, badge, count, RESOURCES, shortId } from '../format.js';
import { heading, link, problem } from '../parts.js';
import { filter, matches, Table } from '../table.js';
import { affectedAgents, describe, kindOf, withConditions } from './conditions.js';
import { askToDrain } from './drain.js';

export default function page(body, { query, signal }) {
  let all = null;
  let words = '';
  let absent = [];
  let kind = { inactive: 'Inactive', absent: 'Absent' }[query.get('show')] ?? 'Registered';
  const trouble = h('div');
  const table = new Table([
    { name: 'host', title: 'Host', wide: true, by: (agent) => agent.hostname, cell: (agent) => h('a', { href: link.agent(agent.id) }, agent.hostname, h('span', { class: 'dim' }, `:${agent.port}`)) },
    { name: 'id', title: 'ID', low: 1, by: (agent) => agent.id, cell: (agent) => h('code', { title: agent.id }, shortId(agent.id)) },
    { name: 'state', title: 'State', by: (agent) => `${agent.active}${agent.deactivated ?? ''}${agent.conditions.length === 0}`, cell: agentState },
    ...['cpus', 'mem', 'disk'].map((name) => ({
      name, title: RESOURCES[name], low: name === 'disk' ? 1 : undefined,
      by: (agent) => agent.used_resources[name] / (agent.resources[name] || 1),
      cell: (agent) => used(name, agent),
    })),
    { name: 'tasks', title: 'Tasks', end: true, by: (agent) => agent.TASK_RUNNING, cell: (agent) => count(agent.TASK_RUNNING + agent.TASK_STAGING + agent.TASK_STARTING + agent.TASK_KILLING) },
    { name: 'attributes', title: 'Attributes', low: 2, wide: true, cell: (agent) => labels(agent) },
    { name: 'since', title: 'Registered', end: true, low: 2, by: (agent) => agent.registered_time, cell: (agent) => ago(agent.reregistered_time ?? agent.registered_time) },
    { name: 'drain', title: '', end: true, low: 1, cell: (agent) => !agent.drain_info && h('button', { type: 'button', onclick: () => askToDrain(agent) }, 'Drain…') },
  ], { label: 'Agents', key: (agent) => agent.id, link: (agent) => link.agent(agent.id), empty: () => (all.length > 0 ? 'No matching agents.' : ['No agents are registered. Start one with ', h('code', {}, `mesos agent --master=${location.host} --work_dir=/var/lib/mesos-agent`)]) }, signal);
  const draw = () => {
    if (!all) return;
    const fits = (agent) => (kind !== 'Inactive' || !agent.active) && matches(words, agent.hostname, agent.id, agent.pid, ...labelTexts(agent));
    if (kind === 'Absent') lost.set(absent.filter((agent) => matches(words, agent.agent_id.value, agent.hostname ?? '')));
    else table.set(all.filter(fits));
  };
  const lost = new Table([
    { name: 'id', title: 'Agent', wide: true, by: (agent) => agent.hostname ?? agent.agent_id.value, cell: (agent) => h('a', { href: link.agent(agent.agent_id.value) }, agent.hostname ?? agent.agent_id.value) },
    { name: 'state', title: 'State', by: (agent) => agent.state, cell: (agent) => badge(...(ABSENT[agent.state] ?? ['Unknown', 'off'])) },
    { name: 'why', title: '', low: 1, wide: true, cell: (agent) => h('span', { class: 'dim' }, ABSENT[agent.state]?.[2]) },
    { name: 'since', title: 'Since', end: true, by: (agent) => agent.since ?? 0, cell: (agent) => ago(agent.since) },
  ], { label: 'Absent agents', key: (agent) => agent.agent_id.value, link: (agent) => link.agent(agent.agent_id.value), order: ['since', -1], empty: () => 'All known agents are registered.' }, signal);
  const tabs = h('div', { class: 'tabs', role: 'group', 'aria-label': 'Agent status' });
  const list = h('div');
  const choose = (next) => { kind = next; drawTabs(); };
  const drawTabs = () => {
    const tab = (name, number) => h('button', { type: 'button', 'aria-pressed': String(kind === name), onclick: () => choose(name) }, name, h('span', { class: 'count' }, count(number)));
    show(tabs, tab('Registered', all?.length), tab('Inactive', all?.filter((agent) => !agent.active).length), tab('Absent', absent.length));
    const shown = kind === 'Absent' ? lost : table;
    if (list.firstChild !== shown.element) list.replaceChildren(shown.element);
    draw();
  };
  show(body, heading('Agents', { note: h('span', { class: 'dim' }, 'Resource columns show allocation, not usage') }), h('div', { class: 'bar' }, filter('Filter by host, ID or attribute', '', (text) => { words = text; draw(); }), tabs), trouble, list);
  drawTabs();
  poll(4000, () => Promise.all([get('state-summary', {}, signal), extra('LIST_ABSENT_AGENTS', {}, signal), affectedAgents(signal)]), ([{ slaves }, { agents = [] }, affected]) => {
    show(trouble);
    all = withConditions(slaves, affected);
    absent = agents;
    drawTabs();
  }, (error) => show(trouble, problem(error, 'Failed to load agents')), signal);
}

const ABSENT = {
  EXPECTED: ['Expected', 'wait', 'The agent was registered with the previous leader and has not reregistered yet.'],
  UNREACHABLE: ['Unreachable', 'bad', 'The agent stopped responding. Its tasks may still be running. It reregisters automatically.'],
  GONE: ['Gone', 'off', 'An operator marked the agent as permanently gone.'],
};

export function agentState({ active, deactivated, drain_info: drain, conditions = [] }) {
  if (deactivated) {
    if (drain?.state === 'DRAINING') return badge('Draining', 'warn', 'An operator is draining the agent. Its tasks are being killed and its resources are not offered.');
    if (drain?.state === 'DRAINED') return badge('Drained', 'off', 'The agent has no tasks. Its resources are not offered until an operator reactivates it.');
    return badge('Deactivated', 'off', 'An operator deactivated the agent. Existing tasks keep running, but no new tasks launch.');
  }
  const [worst] = conditions;
  if (active && worst?.prevents_launches) return badge(`Unhealthy: ${kindOf(worst)}`, 'bad', describe(worst));
  if (active && worst) return badge(`Active: ${kindOf(worst)}`, 'warn', describe(worst));
  return active ? badge('Active', 'good', 'The agent is connected and its resources are offered.') : badge('Inactive', 'warn', 'The agent is disconnected and its resources are not offered.');
}

function used(name, agent) {
  const [part, whole] = [agent.used_resources[name] ?? 0, agent.resources[name] ?? 0];
  const text = `${amount(name, part)} of ${amount(name, whole)} allocated`;
  return h('span', { class: 'used' }, meter(part, whole, { label: name, more: agent.offered_resources[name] ?? 0, text }), h('small', {}, amount(name, part), h('span', { class: 'dim low1' }, ` / ${amount(name, whole)}`)));
}

function labelTexts({ attributes, domain }) {
  const place = domain?.fault_domain;
  return [...Object.entries(attributes ?? {}).map(([name, value]) => `${name}:${value}`), place && `${place.region?.name}/${place.zone?.name}`].filter(Boolean);
}

export const labels = (agent) => labelTexts(agent).map((text) => h('span', { class: 'label' }, text));
