// What is wrong with a job, and the recent events of its instances.

import { h, show } from '../../dom.js';
import { card } from '../../parts.js';
import { stateBadge, zonedTime } from './common.js';
import { lastLines } from './files.js';
import { isOnMaster } from './server.js';

/**
 * @typedef {{task_id: string, container: ?string, agent_id: string, directory: string}} Output
 * @typedef {{time: number, instance: number, run: number, task_id: string, kind: string, message: string, output: ?Output}} InstanceEvent
 * @typedef {{reasons: string[], events: InstanceEvent[], output: ?Output}} Explanation
 * @typedef {(page: string, text: string) => unknown} MasterLink
 */

const LINES = 15;
const STREAMS = ['stdout', 'stderr'];

/** @type {(agent: string, directory: string, link: MasterLink) => unknown[]} */
export function logLinks(agent, directory, link) {
  return STREAMS.map((name) => [link(`#/agents/${encodeURIComponent(agent)}/log?path=${encodeURIComponent(`${directory}/${name}`)}`, name), ' ']);
}

/** The reasons, with the end of the output that matters. */
export class Reasons {
  element = h('div', {});
  #tail = h('div', { 'data-own': 'tail' });
  #isReading = false;

  /** @param {AbortSignal} signal */
  constructor(signal) {
    this.signal = signal;
  }

  /** @type {(explanation: Explanation, link: MasterLink) => void} */
  set({ reasons, output }, link) {
    const origin = output && `${output.container ? `'${output.container}' in ` : ''}task ${output.task_id}`;
    const list = h('div', {},
      h('ul', {}, reasons.map((reason) => h('li', { class: 'wrap' }, reason))),
      output && h('h3', {}, `Output of ${origin} `, logLinks(output.agent_id, output.directory, link)));
    if (reasons.length === 0) {
      show(this.element);
    } else if (this.element.firstChild) {
      show(this.element.firstChild.childNodes[1], [...list.childNodes]);
    } else {
      this.element.append(h('section', { class: 'card why warn', role: 'alert' }, h('h2', {}, 'What is wrong'), list, this.#tail));
    }
    if (output && isOnMaster) this.#readTail(output);
    else show(this.#tail);
  }

  /** @type {(output: Output) => Promise<void>} */
  async #readTail({ agent_id: agent, directory }) {
    if (this.#isReading) return;
    this.#isReading = true;
    try {
      const texts = await lastLines(agent, directory, STREAMS, LINES, this.signal);
      const text = texts.filter(Boolean).join('\n');
      show(this.#tail, text ? h('pre', { class: 'log short' }, text) : h('p', { class: 'dim' }, 'It has printed nothing.'));
    } catch (error) {
      show(this.#tail, h('p', { class: 'dim' }, `The output cannot be read: ${/** @type {Error} */ (error).message}`));
    }
    this.#isReading = false;
  }
}

/** @type {(events: InstanceEvent[], instance: ?number, link: MasterLink) => Element} */
export function eventsCard(events, instance, link) {
  const title = instance === null ? 'Events' : `Events of instance ${instance}`;
  if (events.length === 0) return card(title, h('p', { class: 'dim' }, 'No events have been recorded.'));
  return h('section', { class: 'card flush' }, h('h2', {}, title), h('div', { class: 'scroll tall' }, h('table', { 'aria-label': 'Events' },
    h('thead', {}, h('tr', {}, ['Time', 'Instance', 'Task', 'Event', 'Details', 'Logs'].map((name) => h('th', { scope: 'col' }, name)))),
    h('tbody', {}, events.map((event) => h('tr', {},
      h('td', { class: 'dim whole' }, zonedTime(event.time)),
      h('td', {}, event.instance),
      h('td', {}, event.task_id),
      h('td', {}, stateBadge(event.kind)),
      h('td', { class: 'text wrap' }, event.message),
      h('td', {}, event.output && logLinks(event.output.agent_id, event.output.directory, link))))))));
}
