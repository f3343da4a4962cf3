// The frameworks: who is connected, and what each has.

import { call, get, poll } from '../api.js';
import { parts } from '../chart.js';
import { h, show } from '../dom.js';
import { ago, amount, badge, count, nanoseconds, sums } from '../format.js';
import { heading, link, problem } from '../parts.js';
import { filter, matches, Table } from '../table.js';

export default function page(body, { signal }) {
  let all = [];
  let tasks = new Map();
  let words = '';
  let completed = false;
  const note = h('span', { class: 'dim' });
  const trouble = h('div');
  const info = (framework) => framework.framework_info;
  const used = (framework) => sums(framework.allocated_resources);
  const table = new Table([
    { name: 'name', title: 'Name', wide: true, by: (it) => info(it).name.toLowerCase(), cell: (it) => h('a', { href: link.framework(info(it).id.value), title: info(it).id.value }, info(it).name || info(it).id.value) },
    { name: 'state', title: 'State', by: (it) => frameworkTone(it)[0], cell: (it) => frameworkState(it) },
    { name: 'roles', title: 'Roles', low: 1, cell: (it) => rolesOf(info(it)).map((role) => h('a', { class: 'label', href: link.role(role) }, role)) },
    { name: 'principal', title: 'Principal', low: 2, by: (it) => info(it).principal ?? '', cell: (it) => info(it).principal },
    { name: 'tasks', title: 'Tasks', end: true, by: (it) => tasks.get(info(it).id.value)?.TASK_RUNNING ?? 0, cell: (it) => liveTasks(tasks.get(info(it).id.value)) },
    { name: 'cpus', title: 'CPUs alloc.', end: true, low: 1, by: (it) => used(it).cpus ?? 0, cell: (it) => count(used(it).cpus) },
    { name: 'mem', title: 'Memory alloc.', end: true, by: (it) => used(it).mem ?? 0, cell: (it) => amount('mem', used(it).mem) },
    { name: 'since', title: 'Registered', end: true, low: 1, by: (it) => nanoseconds(it.registered_time), cell: (it) => ago(nanoseconds(it.registered_time)) },
  ], { label: 'Frameworks', key: (it) => info(it).id.value, link: (it) => link.framework(info(it).id.value), order: ['cpus', -1], empty: () => (all.length > 0 ? 'No matching frameworks.' : 'No frameworks are registered.') }, signal);
  const draw = () => {
    const kind = all.filter((it) => it.over === completed);
    const shown = kind.filter((it) => matches(words, info(it).name, info(it).id.value, info(it).principal ?? '', ...rolesOf(info(it))));
    show(note, shown.length === kind.length ? count(kind.length) : `${count(shown.length)} of ${count(kind.length)}`);
    table.set(shown);
    const tab = (text, is) => h('button', { type: 'button', 'aria-pressed': String(completed === is), onclick: () => { completed = is; draw(); } }, text, h('span', { class: 'count' }, count(all.filter((it) => it.over === is).length)));
    show(tabs, tab('Registered', false), tab('Completed', true));
  };
  const tabs = h('div', { class: 'tabs', role: 'group', 'aria-label': 'Framework status' });
  show(body, heading('Frameworks', { note }), h('div', { class: 'bar' }, filter('Filter by name, ID, role or principal', '', (text) => { words = text; draw(); }), tabs), trouble, table.element);
  const asked = () => Promise.all([call('GET_FRAMEWORKS', {}, signal), get('state-summary', {}, signal)]);
  poll(4000, asked, ([told, summary]) => {
    show(trouble);
    tasks = new Map(summary.frameworks.map((framework) => [framework.id, framework]));
    all = [...(told.frameworks ?? []).map((it) => ({ ...it, over: false })), ...(told.completed_frameworks ?? []).map((it) => ({ ...it, over: true }))];
    draw();
  }, (error) => show(trouble, problem(error, 'Failed to load frameworks')), signal);
}

function liveTasks(summary) {
  if (!summary) return '';
  const of = (...names) => names.reduce((sum, name) => sum + (summary[`TASK_${name}`] ?? 0), 0);
  const all = [['running', of('RUNNING'), 'good'], ['staging', of('STAGING', 'STARTING'), 'wait'], ['killing', of('KILLING'), 'off'], ['unreachable', of('UNREACHABLE'), 'warn']];
  const total = all.reduce((sum, [, value]) => sum + value, 0);
  return h('span', { class: 'used' }, parts(all, 'Tasks'), h('small', {}, count(total)));
}

export const rolesOf = (info) => (info.roles?.length > 0 ? info.roles : [info.role ?? '*']);

function frameworkTone({ over, active, connected, recovered }) {
  if (over) return ['Completed', 'done', 'The framework was removed and its tasks were killed.'];
  if (recovered) return ['Recovered', 'warn', 'Agents reported its tasks, but the framework has not resubscribed since this master was elected.'];
  if (!connected) return ['Disconnected', 'warn', 'Its tasks keep running until the failover timeout expires.'];
  if (!active) return ['Inactive', 'warn', 'The framework is connected but not receiving offers.'];
  return ['Active', 'good', 'The framework is connected and receiving offers.'];
}

export function frameworkState(framework) {
  return badge(...frameworkTone(framework));
}
