// The stored versions of a job, and what each has changed.

import { h, show } from '../../dom.js';
import { card } from '../../parts.js';
import { stateBadge, zonedTime } from './common.js';

/**
 * @typedef {{field: string, old: unknown, new: unknown}} Difference
 * @typedef {{number: number, time: ?number, author: ?string, result: string, error: ?string, differences: Difference[],
 *   rollback_differences: Difference[]}} Version
 * @typedef {{current: number, rollback_target: ?number, versions: Version[]}} History
 */

/** @type {(sign: string, field: string, value: unknown) => string[]} */
const side = (sign, field, value) => (value === null ? [] : [`${sign} ${field} = ${String(value).replaceAll('\n', `\n${sign}   `)}`]);

/** @type {(differences: Difference[]) => Element} */
function changes(differences) {
  const lines = differences.flatMap((it) => [...side('-', it.field, it.old), ...side('+', it.field, it.new)]);
  return h('span', { class: 'changes' }, lines.join('\n') || 'No change of the definition.');
}

/** @type {(version: Version) => string} */
function origin({ time, author }) {
  if (time === null) return 'an earlier release has recorded no time or author';
  return `${zonedTime(time)} ${author === null ? 'without a principal' : `by ${author}`}`;
}

/** @type {(number: number, read: (number: number) => Promise<string>) => Element} */
function jobFile(number, read) {
  const text = h('span', { class: 'changes' });
  const ontoggle = () => read(number).catch((error) => error.message).then((file) => show(text, file));
  return h('details', { class: 'version', ontoggle }, h('summary', { class: 'dim' }, `Job file of version ${number}`), text);
}

/** @type {(history: History, read: (number: number) => Promise<string>) => Element} */
export function historyCard({ current, versions }, read) {
  return card('History', versions.map((version, index) => h('details', { class: 'version', open: index === 0 && versions.length > 1 },
    h('summary', {}, `Version ${version.number}${version.number === current ? ' (current)' : ''} `, stateBadge(version.result),
      h('span', { class: 'dim' }, ` ${origin(version)}`)),
    version.error && h('p', {}, version.error),
    changes(version.differences),
    version.number !== current && jobFile(version.number, read))), jobFile(current, read));
}

/**
 * Describes a rollback to the version that the operator has entered, or else to the default.
 * @type {(history: ?History, entered: string) => Element}
 */
export function rollbackPreview(history, entered) {
  const number = entered ? Number(entered) : history?.rollback_target;
  const target = history?.versions.find((version) => version.number === number);
  if (!target) return h('span', {}, entered ? 'That version is not stored.' : 'No earlier version has succeeded.');
  return h('span', {}, `The settings of version ${target.number} will be applied:`, changes(target.rollback_differences));
}
