// Reads the ends of the output files in a sandbox.

import { agentPath, get } from '../../api.js';

/** The most that an agent returns at once. */
const PART_BYTES = 64 * 1024;
const TAIL_BYTES = 8 * 1024;

/** @type {(text: string) => string} */
const withoutColors = (text) => text.replace(new RegExp(`${String.fromCharCode(27)}\\[[0-9;]*m`, 'g'), '');

/** @type {(agent: string, path: string, from: number, to: number, signal: AbortSignal) => Promise<string>} */
async function read(agent, path, from, to, signal) {
  return to > from ? (await get(agentPath(agent, 'files/read'), { path, offset: from, length: to - from }, signal)).data : '';
}

/**
 * Returns the size of each file in a directory, by name.
 * @type {(agent: string, directory: string, signal: AbortSignal) => Promise<Map<string, number>>}
 */
export async function sizes(agent, directory, signal) {
  /** @type {{path: string, size: number}[]} */
  const files = await get(agentPath(agent, 'files/browse'), { path: directory }, signal);
  return new Map(files.map(({ path, size }) => [path.split('/').at(-1) ?? '', size]));
}

/** Follows one file, line by line. */
export class Cursor {
  /** @type {?number} */
  #offset = null;
  #unfinished = '';

  /**
   * @param {string} agent
   * @param {string} path
   * @param {number} lines How many existing lines to start with.
   */
  constructor(agent, path, lines) {
    this.agent = agent;
    this.path = path;
    this.lines = lines;
  }

  /**
   * Returns the lines up to the file's present size. An unfinished line waits until the file stops growing.
   * @type {(size: number, signal: AbortSignal) => Promise<string[]>}
   */
  async advance(size, signal) {
    const isFirst = this.#offset === null;
    // A smaller file has been rotated.
    const known = this.#offset !== null && this.#offset <= size ? this.#offset : 0;
    const from = Math.max(known, size - (isFirst ? Math.min(PART_BYTES, Math.max(TAIL_BYTES, this.lines * 200)) : PART_BYTES));
    const text = await read(this.agent, this.path, from, size, signal);
    this.#offset = size;
    const lines = withoutColors((from > known ? '' : this.#unfinished) + text).split(/\r?\n/);
    const last = lines.pop() ?? '';
    const isWaiting = !isFirst && text !== '' && last.length < PART_BYTES;
    this.#unfinished = isWaiting ? last : '';
    if (last && !isWaiting) lines.push(last);
    if (from > known && lines.length > 1) lines.shift();
    if (isFirst && lines.length >= this.lines) return lines.slice(lines.length - this.lines);
    return from > known ? [`[${from - known} bytes skipped]`, ...lines] : lines;
  }
}

/** @type {(agent: string, directory: string, names: string[], lines: number, signal: AbortSignal) => Promise<string[]>} */
export async function lastLines(agent, directory, names, lines, signal) {
  const known = await sizes(agent, directory, signal);
  const reads = names.map((name) => new Cursor(agent, `${directory}/${name}`, lines).advance(known.get(name) ?? 0, signal));
  return (await Promise.all(reads)).map((all) => all.join('\n'));
}
