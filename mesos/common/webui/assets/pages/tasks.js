// All tasks. The master filters and sorts them and tells the part that is in sight, so that it does not matter how
// many there are.

import { h, show } from '../dom.js';
import { ago, amount, count, shortId, state, STATES, sums } from '../format.js';
import { extra, poll } from '../api.js';
import { heading, link, nameOf, problem } from '../parts.js';
import { filter, Table } from '../table.js';

export default function page(body, { query, signal }) {
  const list = taskList({ states: query.getAll('state'), search: query.get('search') ?? '', remember: true }, signal);
  show(body, heading('Tasks', { note: list.note }), list.bar, list.element);
}

/** How many tasks are asked for at a time. */
const PART = 200;

/** Browsers cannot show an element that is higher than this many rows. */
const SHOWN_MAX = 380_000;

/** A list of tasks with its filters; `only` are fields of the call LIST_TASKS that it begins with. */
export function taskList({ only = {}, states = [], search = '', remember = false }, signal) {
  const chosen = new Set(states);
  let parts = new Map();
  let frameworks = nameOf();
  let agents = nameOf();
  let total = 0;
  let oldestFirst = false;
  let range = [0, 50];
  const note = h('span', { class: 'dim', 'aria-live': 'polite' });
  const tabs = h('div', { class: 'tabs', role: 'group', 'aria-label': 'States' });
  const trouble = h('div');

  const wanted = () => ({
    ...only, search: search || undefined, oldest_first: oldestFirst || undefined, states: chosen.size > 0 ? [...chosen] : undefined,
  });
  const table = new Table(columns(only, (id) => frameworks(id), (id) => agents(id)), {
    label: 'Tasks',
    key: (task) => `${task.framework_id.value} ${task.task_id.value}`,
    link: (task) => link.task(task.framework_id.value, task.task_id.value),
    order: ['begun', -1],
    sorted: ([, direction]) => { oldestFirst = direction > 0; restart(); },
    empty: () => (search || chosen.size > 0 ? 'No matching tasks.' : 'No tasks.'),
  }, signal);

  const at = (index) => parts.get(Math.floor(index / PART))?.[index % PART];
  const redraw = () => table.from(Math.min(total, SHOWN_MAX), at, (from, to) => {
    range = [from, to];
    if (!at(from) || !at(Math.min(to, total) - 1)) look();
  });

  /** The parts that are in sight, each as it is now. */
  const ask = async () => {
    const asked = JSON.stringify(wanted());
    const numbers = [];
    for (let part = Math.floor(range[0] / PART); part <= Math.floor(Math.max(range[0], range[1] - 1) / PART); part += 1) numbers.push(part);
    const told = await Promise.all(numbers.map((part) => extra('LIST_TASKS', { ...wanted(), offset: part * PART, limit: PART }, signal)));
    return { asked, numbers, told };
  };
  const take = ({ asked, numbers, told }) => {
    show(trouble);
    // What was asked for before the filter was changed is of no interest.
    if (asked !== JSON.stringify(wanted())) return look();
    total = told[0].total;
    parts = new Map(numbers.map((part, index) => [part, told[index].tasks ?? []]));
    frameworks = nameOf(told.flatMap((part) => part.frameworks ?? []));
    agents = nameOf(told.flatMap((part) => part.agents ?? []));
    drawTabs(told[0].counts ?? []);
    show(note, `${count(total)} ${total === 1 ? 'task' : 'tasks'}`, total > SHOWN_MAX && `, showing the first ${count(SHOWN_MAX)} (filter to see others)`);
    redraw();
    return undefined;
  };
  const refresh = poll(2500, ask, take, (error) => show(trouble, problem(error, 'Failed to load tasks')), signal);
  // After the round that is under way, if there is one.
  const look = () => setTimeout(refresh, 0);
  const restart = () => {
    parts = new Map();
    range = [0, 50];
    if (remember) {
      const query = new URLSearchParams([...[...chosen].map((name) => ['state', name]), ...(search ? [['search', search]] : [])]);
      history.replaceState(null, '', `#/tasks${String(query) && `?${query}`}`);
    }
    look();
  };

  const drawTabs = (counts) => {
    const known = new Map(counts.map(({ state: name, tasks }) => [name, tasks]));
    const names = Object.keys(STATES).filter((name) => known.has(name) || chosen.has(name));
    const all = counts.reduce((sum, { tasks }) => sum + tasks, 0);
    const tab = (text, number, pressed, tone, onclick) => h('button', { type: 'button', 'data-key': text, 'aria-pressed': String(pressed), onclick },
      tone && h('i', { class: tone }), text, h('span', { class: 'count' }, count(number)));
    show(tabs, tab('All', all, chosen.size === 0, '', () => { chosen.clear(); restart(); drawTabs(counts); }),
      names.map((name) => tab(STATES[name][0], known.get(name) ?? 0, chosen.has(name), STATES[name][1], () => {
        if (!chosen.delete(name)) chosen.add(name);
        restart();
        drawTabs(counts);
      })));
  };
  drawTabs([]);

  let typing;
  const field = filter('Filter by name or ID', search, (text) => {
    clearTimeout(typing);
    typing = setTimeout(() => { search = text.trim(); restart(); }, 150);
  });
  return { note, bar: h('div', { class: 'bar' }, field, tabs), element: h('div', {}, trouble, table.element) };
}

function columns(only, framework, agent) {
  return [
    { name: 'name', title: 'Task', wide: true, cell: (task) => h('a', { href: link.task(task.framework_id.value, task.task_id.value), title: task.task_id.value }, task.name || task.task_id.value) },
    { name: 'id', title: 'ID', low: 1, cell: (task) => h('code', { title: task.task_id.value }, shortId(task.task_id.value)) },
    { name: 'state', title: 'State', cell: (task) => state(task.state) },
    !only.framework_id && { name: 'framework', title: 'Framework', low: 2, cell: (task) => h('a', { href: link.framework(task.framework_id.value), title: task.framework_id.value }, framework(task.framework_id.value)) },
    !only.agent_id && { name: 'agent', title: 'Agent', low: 2, cell: (task) => h('a', { href: link.agent(task.agent_id.value), title: task.agent_id.value }, agent(task.agent_id.value)) },
    { name: 'cpus', title: 'CPUs alloc.', end: true, low: 1, cell: (task) => count(sums(task.resources).cpus) },
    { name: 'mem', title: 'Memory alloc.', end: true, low: 1, cell: (task) => amount('mem', sums(task.resources).mem) },
    { name: 'begun', title: 'Started', end: true, by: () => 0, cell: (task) => ago(task.statuses?.[0]?.timestamp) },
  ].filter(Boolean);
}
