// The memory that jobs and their tasks use, with its course while the page is open.

import { get, poll } from '../../api.js';
import { line, meter } from '../../chart.js';
import { h } from '../../dom.js';
import { bytes } from '../../format.js';
import { card, problem } from '../../parts.js';

/**
 * @typedef {{executor_id: string, used_bytes: ?number, requested_bytes: number, limit_bytes: ?number}} Executor
 * @typedef {{used: ?number, requested: number, limit: ?number, series: number[][]}} Use
 */

const SAMPLES_MAX = 300;
const PLOTS_MAX = 8;

/** Measures until the signal, and sums the executors that have the same key. */
export class Memory {
  /** @type {Map<string, Use>} */
  uses = new Map();

  /** @type {?{message: string}} */
  error = null;

  /**
   * @param {{framework_id: string, prefix?: string}} query
   * @param {(executor: string) => string[]} keysOf
   * @param {() => void} notify
   * @param {AbortSignal} signal
   */
  constructor(query, keysOf, notify, signal) {
    /** @type {(measured: {executors: Executor[], silent_agents: string[]}) => void} */
    const take = ({ executors, silent_agents: silent }) => {
      this.#record(executors, keysOf);
      this.error = silent.length > 0 ? { message: `These agents have not responded: ${silent.slice(0, 5).join(', ')}${silent.length > 5 ? ' and others' : ''}.` } : null;
      notify();
    };
    /** @type {(error: Error) => void} */
    const fail = (error) => {
      this.error = error;
      notify();
    };
    poll(2000, () => get('memory-usage', query, signal), take, fail, signal);
  }

  /** @type {(executors: Executor[], keysOf: (executor: string) => string[]) => void} */
  #record(executors, keysOf) {
    /** @type {Map<string, Use>} */
    const uses = new Map();
    for (const executor of executors) {
      for (const key of keysOf(executor.executor_id)) {
        const use = uses.get(key) ?? { used: null, requested: 0, limit: 0, series: this.uses.get(key)?.series ?? [] };
        if (executor.used_bytes !== null) use.used = (use.used ?? 0) + executor.used_bytes;
        use.requested += executor.requested_bytes;
        use.limit = use.limit === null || executor.limit_bytes === null ? null : use.limit + executor.limit_bytes;
        uses.set(key, use);
      }
    }
    for (const use of uses.values()) {
      if (use.used !== null) use.series.push([Date.now() / 1000, use.used]);
      if (use.series.length > SAMPLES_MAX) use.series.shift();
    }
    this.uses = uses;
  }
}

/** @type {(use: Use) => string} */
function describe({ used, requested, limit }) {
  return `${used === null ? 'unknown' : bytes(used)} of ${bytes(requested)} requested${limit === null ? '' : `, limit ${bytes(limit)}`}`;
}

/** @type {(use: Use) => Element} */
export const plot = (use) => line(use.series, { top: use.limit ?? use.requested, label: 'Memory use' });

/** @type {(use?: Use) => unknown} */
export function memoryCell(use) {
  if (!use || use.used === null) return h('span', { class: 'dim' }, '–');
  const text = describe(use);
  return h('span', { class: 'used', title: text }, meter(use.used, use.requested, { label: 'Memory', text }),
    h('small', {}, bytes(use.used), h('span', { class: 'dim' }, ` / ${bytes(use.requested)}`)));
}

/** @type {(use?: Use) => unknown} */
export const limitCell = (use) => (use?.limit ? bytes(use.limit) : h('span', { class: 'dim' }, '–'));

/**
 * The key of the whole job is empty, and the others are task IDs.
 * @type {(memory: Memory) => Element}
 */
export function memoryCard({ uses, error }) {
  const total = uses.get('');
  const tasks = [...uses].filter(([key]) => key).sort(([, a], [, b]) => (b.used ?? 0) - (a.used ?? 0));
  return card('Memory',
    error && problem(error, 'The memory use is incomplete or outdated'),
    total ? [h('p', {}, describe(total)), plot(total)] : h('p', { class: 'dim' }, 'No task is running.'),
    tasks.length > 1 && [
      h('h3', {}, tasks.length > PLOTS_MAX ? `The ${PLOTS_MAX} largest tasks` : 'Tasks'),
      h('ul', { class: 'uses plots' }, tasks.slice(0, PLOTS_MAX).map(([task, use]) => h('li', {},
        h('span', { class: 'wrap' }, task), plot(use), h('span', { class: 'end' }, use.used === null ? 'unknown' : bytes(use.used))))),
    ]);
}
