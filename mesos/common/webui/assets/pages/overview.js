// The cluster at a glance: what it has, what runs, and what wants somebody's attention.

import { call, extra, get, poll } from '../api.js';
import { line, meter, parts } from '../chart.js';
import { increases, period } from '../counter.js';
import { h, show } from '../dom.js';
import { ago, amount, count, duration, percent, RESOURCES, state } from '../format.js';
import { card, heading, link, problem } from '../parts.js';
import { pulse } from '../pulse.js';
import { problems } from './problems.js';

export default function page(body, { signal }) {
  const head = h('div');
  const numbers = h('div');
  const latest = h('div');
  let isCalm = false;
  const drawNumbers = () => {
    if (pulse.now.size > 0) show(numbers, attention(isCalm), resources(), work());
    else if (pulse.error) show(numbers, problem(pulse.error, 'Failed to load metrics'));
  };
  show(body, head, problems((calm) => { isCalm = calm; drawNumbers(); }, signal), numbers, latest);
  let told = {};
  const drawHead = () => show(head, heading(told.cluster ?? 'Overview', { note: told.master && h('span', { class: 'dim' },
    `master ${told.master.master_info.hostname}:${told.master.master_info.port}, leader for `,
    duration(Date.now() / 1000 - told.master.elected_time)) }));
  drawHead();
  call('GET_MASTER', {}, signal).then((master) => { told = { ...told, master }; drawHead(); }, () => {});
  // The name is among the flags, which not everybody may see.
  pulse.whoIsLooking().then((viewer) => viewer.may_view_flags && get('flags', {}, signal))
    .then(({ flags }) => { told = { ...told, cluster: flags?.cluster }; drawHead(); }, () => {});
  pulse.each(drawNumbers, signal);
  poll(4000, () => extra('LIST_TASKS', { limit: 8 }, signal), ({ tasks = [] }) => show(latest, newest(tasks)),
    (error) => show(latest, problem(error, 'Failed to load recent tasks')), signal);
}

/** The number of tasks that reached a terminal state in the minute before each sample. */
const terminated = (name) => increases(pulse.counter(`master/tasks_${name}`));

/** The period of the newest such number. All counters are sampled together. */
const observed = () => period(pulse.counter('master/tasks_finished'));

/** What an operator would look at first, each with the way there. */
function attention(isCalm) {
  const found = [];
  const add = (value, tone, text, href) => value > 0 && found.push([tone, text(value), href]);
  const many = (value, one, more) => `${count(value)} ${value === 1 ? one : more}`;
  add(pulse.get('master/tasks_unreachable'), 'warn', (n) => `${many(n, 'task is', 'tasks are')} on unreachable agents.`, '#/tasks?state=TASK_UNREACHABLE');
  add(pulse.get('master/frameworks_disconnected'), 'warn', (n) => `${many(n, 'framework is', 'frameworks are')} disconnected. Tasks keep running until the failover timeout expires.`, '#/frameworks');
  for (const [name, text] of [['failed', 'failed'], ['lost', 'reported lost'], ['error', 'failed validation']]) {
    const tasks = terminated(name).at(-1)?.[1] ?? 0;
    add(tasks, name === 'lost' ? 'bad' : 'warn', (n) => `${many(n, 'task', 'tasks')} ${text} in ${observed()}.`, `#/tasks?state=TASK_${name.toUpperCase()}`);
  }
  for (const name of ['cpus', 'mem', 'disk']) {
    const share = pulse.get(`master/${name}_percent`);
    add(share > 0.95 ? share : 0, 'warn', () => `${percent(share)} of ${RESOURCES[name] === 'CPUs' ? 'CPU capacity' : `total ${name === 'mem' ? 'memory' : 'disk'}`} is allocated. Large tasks may have to wait for resources.`, '#/roles');
  }
  if (pulse.get('master/slaves_connected') + pulse.get('master/slaves_disconnected') === 0) {
    found.push(['warn', 'No agents are registered, so tasks cannot run.', '#/agents']);
  }
  const tasks = pulse.viewer.own_metrics ? '' : `, and no tasks failed in ${observed()}`;
  if (found.length === 0) return isCalm && h('p', { class: 'calm' }, h('span', { 'aria-hidden': 'true' }, '✓ '), `All agents and frameworks are connected${tasks}.`);
  return h('ul', { class: 'attention', 'aria-label': 'Warnings' }, found.map(([tone, text, href]) => h('li', { class: tone }, h('a', { href }, text))));
}

function resources() {
  const names = Object.keys(RESOURCES).filter((name) => name !== 'gpus' || pulse.get('master/gpus_total') > 0);
  return h('div', { class: 'cards' }, names.map((name) => {
    const [used, total] = [pulse.get(`master/${name}_used`), pulse.get(`master/${name}_total`)];
    const text = `${amount(name, used)} of ${amount(name, total)}`;
    return card(`${RESOURCES[name]} allocated${pulse.viewer.own_metrics ? ' to your tasks' : ''}`,
      h('p', { class: 'big' }, percent(used / total), h('small', {}, text)),
      meter(used, total, { label: `${RESOURCES[name]} allocated`, text }),
      line(pulse.series(`master/${name}_used`), { top: total, label: `${RESOURCES[name]} allocated` }));
  }));
}

const LIVE = [['staging', 'wait'], ['starting', 'wait'], ['running', 'good'], ['killing', 'off'], ['unreachable', 'warn']];
const OVER = [['finished', ''], ['failed', 'bad'], ['killed', ''], ['lost', 'bad'], ['error', 'bad']];

function work() {
  const live = LIVE.map(([name, tone]) => [name, pulse.get(`master/tasks_${name}`), tone]);
  const running = pulse.series('master/tasks_running');
  const shares = [...pulse.now].flatMap(([name, value]) => {
    const role = /^allocator\/mesos\/roles\/(.+)\/shares\/dominant$/.exec(name)?.[1];
    return role === undefined ? [] : [[role, value]];
  }).sort(([, a], [, b]) => b - a).slice(0, 6);
  return h('div', { class: 'cards wide' },
    card('Tasks',
      h('p', { class: 'big' }, count(pulse.get('master/tasks_running')), h('small', {}, 'running')),
      parts(live, 'Active tasks'),
      h('ul', { class: 'legend' }, live.filter(([, value]) => value > 0).map(([name, value, tone]) => h('li', {}, h('a', { href: `#/tasks?state=TASK_${name.toUpperCase()}` }, h('i', { class: tone }), `${count(value)} ${name}`)))),
      line(running, { label: 'Running tasks' })),
    !pulse.viewer.own_metrics && [card(`Terminated in ${observed()}`,
      h('ul', { class: 'rates' }, OVER.map(([name, tone]) => {
        const rates = terminated(name);
        const now = rates.at(-1)?.[1] ?? 0;
        return h('li', {}, h('a', { href: `#/tasks?state=TASK_${name.toUpperCase()}` }, name), line(rates, { label: `Tasks ${name} per minute`, tone, top: 3 }), h('b', { class: now > 0 ? tone : 'dim' }, count(now)));
      }))),
    card('Dominant share by role',
      shares.length === 0 ? h('p', { class: 'dim' }, 'No frameworks are subscribed to any role.') : h('ul', { class: 'usage' }, shares.map(([role, share]) => h('li', {},
        h('a', { href: link.role(role) }, role), h('span', { class: 'end' }, percent(share)), meter(share, 1, { label: `Dominant share of ${role}`, text: percent(share) }))))),
    card('Allocator',
      h('dl', { class: 'facts narrow' }, [
        ['Outstanding offers', h('a', { href: '#/offers' }, count(pulse.get('master/outstanding_offers')))],
        ['Cycle time', duration(pulse.get('allocator/mesos/allocation_run_ms/p50') / 1000 || pulse.get('allocator/mesos/allocation_run_ms') / 1000)],
        ['Queued messages', count(pulse.get('master/event_queue_messages'))],
        ['Master uptime', duration(pulse.get('master/uptime_secs'))],
      ].map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value)))),
      line(pulse.series('allocator/mesos/allocation_run_ms'), { label: 'Allocation cycle time' }))]);
}

function newest(tasks) {
  return h('section', { class: 'card flush' }, h('h2', {}, 'Recent tasks', h('a', { class: 'more', href: '#/tasks' }, 'All tasks')),
    tasks.length === 0 ? h('p', { class: 'dim pad' }, 'No tasks yet. Run ', h('code', {}, `mesos run --master ${location.host} 'echo hello'`), ' to launch one.')
      : h('table', { 'aria-label': 'Recent tasks' }, h('tbody', {}, tasks.map((task) => h('tr', { 'data-key': task.framework_id.value + task.task_id.value },
        h('td', {}, h('a', { href: link.task(task.framework_id.value, task.task_id.value) }, task.name || task.task_id.value)),
        h('td', {}, state(task.state)),
        h('td', { class: 'low1 wide dim' }, task.statuses?.at(-1)?.message?.split('\n\n')[0]),
        h('td', { class: 'end' }, ago(task.statuses?.[0]?.timestamp)))))));
}
