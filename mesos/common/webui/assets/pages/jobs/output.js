// Both output streams of a job's instances, merged and followed.

import { poll } from '../../api.js';
import { h, show } from '../../dom.js';
import { problem } from '../../parts.js';
import { Cursor, sizes } from './files.js';

/** @typedef {{task: string, agent: string, directory: string, isLive: boolean}} Source */

const STREAMS = ['stdout', 'stderr'];
const TASKS_MAX = 24;
const KEPT_LINES = 2000;
const TAILS = [20, 100, 300];

/**
 * `sources` returns the sandboxes of the main tasks, or of the named init step or sidecar.
 * @type {(sources: (container: string) => Source[], containers: string[], signal: AbortSignal) => Element}
 */
export function outputCard(sources, containers, signal) {
  const text = h('pre', { class: 'log', tabindex: 0, role: 'log', 'aria-label': 'Output', 'aria-live': 'off' });
  const note = h('small', { class: 'dim' });
  const errors = h('div', {});
  /** @type {Map<string, {source: Source, cursors: Cursor[], isDone: boolean}>} */
  let followed = new Map();
  let container = '';
  let lines = TAILS[0];

  const readAll = async () => {
    const own = followed;
    const all = sources(container);
    const selected = all.slice(0, TASKS_MAX);
    show(note, all.length > TASKS_MAX ? `the first ${TASKS_MAX} of ${all.length} tasks; select an instance for the others` : 'stdout and stderr, followed');
    // A task that has left the list is read once more, for its last lines.
    for (const entry of own.values()) entry.source = { ...entry.source, isLive: false };
    for (const source of selected) {
      const cursors = STREAMS.map((name) => new Cursor(source.agent, `${source.directory}/${name}`, lines));
      own.set(source.directory, { cursors, isDone: false, ...own.get(source.directory), source });
    }
    const outcomes = await Promise.allSettled([...own.values()].filter((entry) => !entry.isDone).map(async (entry) => {
      const { task, agent, directory, isLive } = entry.source;
      const known = await sizes(agent, directory, signal).catch((error) => {
        // The container has not started, or its sandbox is removed.
        if (error.status === 404) return new Map();
        throw new Error(`${task}: ${error.message}`);
      });
      const added = await Promise.all(entry.cursors.map((cursor, index) => cursor.advance(known.get(STREAMS[index]) ?? 0, signal)));
      entry.isDone = !isLive && added.flat().length === 0;
      return added.flatMap((all, index) => all.map((line) => h('span', { class: STREAMS[index] }, h('b', {}, `${task} ${STREAMS[index]} | `), `${line}\n`)));
    }));
    for (const [directory, entry] of own) {
      if (!selected.some((source) => source.directory === directory) && (entry.isDone || own.size > 2 * TASKS_MAX)) own.delete(directory);
    }
    return own === followed ? outcomes : [];
  };

  /** @type {(outcomes: PromiseSettledResult<Element[]>[]) => void} */
  const draw = (outcomes) => {
    const isAtEnd = text.scrollHeight - text.scrollTop - text.clientHeight < 30;
    text.append(...outcomes.flatMap((it) => (it.status === 'fulfilled' ? it.value : [])).slice(-KEPT_LINES));
    while (text.childNodes.length > KEPT_LINES) text.firstChild?.remove();
    if (isAtEnd) text.scrollTop = text.scrollHeight;
    const failed = outcomes.find((it) => it.status === 'rejected');
    show(errors, failed && problem(failed.reason, 'Some output is missing or outdated'));
  };
  const refresh = poll(1000, readAll, draw, (/** @type {Error} */ error) => show(errors, problem(error, 'The output is outdated')), signal);

  /** @type {(label: string, options: [unknown, string][], take: (value: string) => void) => Element} */
  const select = (label, options, take) => h('select', {
    'aria-label': label,
    onchange: (/** @type {{target: HTMLSelectElement}} */ event) => {
      take(event.target.value);
      followed = new Map();
      text.replaceChildren();
      refresh();
    },
  }, options.map(([value, name]) => h('option', { value }, name)));
  const tabs = h('span', { class: 'tabs' },
    containers.length > 0 && select('Container', [['', 'Main task'], ...containers.map((name) => /** @type {[string, string]} */ ([name, name]))], (value) => { container = value; }),
    select('Tail', TAILS.map((count) => [count, `Last ${count} lines`]), (value) => { lines = Number(value); }));
  return h('section', { class: 'card flush' }, h('h2', {}, 'Output', note, tabs), errors, text);
}
