// What happens in the cluster, as it happens.

import { events } from '../api.js';
import { h, show } from '../dom.js';
import { badge, bytes, count, exact, state, words } from '../format.js';
import { heading, link, notice, problem } from '../parts.js';
import { filter, matches, Table } from '../table.js';

/** How many events are kept. */
const KEPT = 5000;

export default function page(body, { signal }) {
  let all = [];
  let filterWords = '';
  let held = false;
  let number = 0;
  let seen = 0;
  const note = h('span', { class: 'dim', 'aria-live': 'polite' }, 'Connecting…');
  const trouble = h('div');
  const table = new Table([
    { name: 'time', title: 'Time', cell: (event) => h('time', { title: exact(event.at) }, exact(event.at).slice(11)) },
    { name: 'kind', title: 'Event', low: 1, cell: (event) => h('span', { class: 'label' }, event.type.toLowerCase().replace('_', ' ')) },
    { name: 'what', title: 'Subject', wide: true, cell: (event) => event.href ? h('a', { href: event.href }, event.text) : event.text },
    { name: 'state', title: 'State', cell: (event) => event.state ? state(event.state) : event.badge && badge(...event.badge) },
    { name: 'more', title: 'Message', low: 2, wide: true, cell: (event) => h('span', { class: 'dim', title: event.message }, event.message) },
  ], { label: 'Events', key: (event) => String(event.number), link: (event) => event.href, empty: () => (all.length > 0 ? 'No matching events.' : 'No events since this page was opened.') }, signal);
  let drawn = false;
  const draw = () => {
    if (drawn) return;
    drawn = true;
    setTimeout(() => {
      drawn = false;
      if (!signal.aborted && !held) table.set(all.filter((event) => matches(filterWords, event.type, event.text, event.state ?? '', event.message ?? '')));
    }, 100);
  };
  const hold = h('button', { type: 'button', 'aria-pressed': 'false', onclick: () => {
    held = !held;
    hold.setAttribute('aria-pressed', String(held));
    draw();
  } }, 'Pause');
  show(body, heading('Events', { note }), h('div', { class: 'bar' }, filter('Filter', '', (text) => { filterWords = text; draw(); }), h('div', { class: 'tabs' }, hold)), trouble, table.element);
  draw();
  const follow = async () => {
    try {
      for await (const event of events(signal)) {
        show(trouble);
        if (event.type === 'SUBSCRIBED') {
          note.title = `Initial state snapshot: ${bytes(event.bytes)}`;
          show(note, 'Live');
        }
        const told = read(event);
        if (!told) continue;
        seen += 1;
        number += 1;
        all = [{ ...told, number, type: event.type, at: Date.now() / 1000 }, ...all].slice(0, KEPT);
        show(note, `Live, ${count(seen)} received`);
        draw();
      }
      throw new Error('The master closed the event stream.');
    } catch (error) {
      if (signal.aborted) return;
      show(note, 'Disconnected');
      show(trouble, problem(error, 'Event stream unavailable'), notice('Retrying every few seconds. Events that occur while disconnected are not shown.'));
      setTimeout(() => signal.aborted || follow(), 3000);
    }
  };
  follow();
}

/** What an event tells. */
function read(event) {
  switch (event.type) {
    case 'TASK_ADDED': {
      const { task } = event.task_added;
      return { text: task.name || task.task_id.value, href: link.task(task.framework_id.value, task.task_id.value), state: task.state };
    }
    case 'TASK_UPDATED': {
      const { framework_id: framework, status, state: now } = event.task_updated;
      const reason = [status.reason && words(status.reason), status.message].filter(Boolean).join(': ');
      return { text: status.task_id.value, href: link.task(framework.value, status.task_id.value), state: now ?? status.state, message: reason };
    }
    case 'AGENT_ADDED': {
      const info = event.agent_added.agent.agent_info;
      return { text: info.hostname, href: link.agent(info.id.value), badge: ['Registered', 'good'] };
    }
    case 'AGENT_REMOVED': {
      const id = event.agent_removed.agent_id.value;
      return { text: id, href: link.agent(id), badge: ['Removed', 'warn'] };
    }
    case 'FRAMEWORK_ADDED':
    case 'FRAMEWORK_UPDATED': {
      const { framework } = event[event.type.toLowerCase()];
      const info = framework.framework_info;
      return { text: info.name || info.id.value, href: link.framework(info.id.value), badge: event.type === 'FRAMEWORK_ADDED' ? ['Registered', 'good'] : framework.active ? ['Active', 'good'] : ['Inactive', 'warn'] };
    }
    case 'FRAMEWORK_REMOVED': {
      const info = event.framework_removed.framework_info;
      return { text: info.name || info.id.value, href: link.framework(info.id.value), badge: ['Removed', 'off'] };
    }
    default:
      return null;
  }
}
