// The elements that the job pages share.

import { meter } from '../../chart.js';
import { h } from '../../dom.js';
import { badge } from '../../format.js';
import { problem } from '../../parts.js';

/**
 * @typedef {object} Summary
 * @property {string} name
 * @property {string} kind
 * @property {string} state
 * @property {number} version
 * @property {number} count
 * @property {number} healthy
 * @property {number} done
 * @property {?number} next_run
 * @property {{state: string, error: ?string, failed_task?: ?{task_id: string}}} rollout
 * @property {?number} last_success
 */

/** @type {Record<string, string>} */
const TONES = {
  running: 'good', healthy: 'good', finished: 'done', placed: 'wait', idle: 'done', scheduled: 'done', succeeded: 'done', failed: 'bad', unhealthy: 'bad',
  awaiting_promotion: 'wait', in_progress: 'wait', deploying: 'wait', pending: 'wait', queued: 'wait', staging: 'wait', starting: 'wait',
  backoff: 'warn', degraded: 'warn', missed: 'warn', rolling_back: 'warn', unknown: 'warn', unreachable: 'warn',
};

/**
 * Describes a failed request, and the age of the data that is still shown.
 * @type {(error: {message?: string}, what: string, loadedAt: number) => Element}
 */
export function outage(error, what, loadedAt) {
  const age = loadedAt > 0 ? ` The data below is outdated: it is from ${zonedTime(loadedAt / 1000)}.` : '';
  return problem({ message: `${error.message}${age}` }, what);
}

/** @type {(state: string) => Element} */
export const stateBadge = (state) => badge(state.replace('_', ' '), TONES[state] ?? 'off', undefined);

/**
 * Sorts the states that need attention first.
 * @type {(state: string) => number}
 */
export const urgency = (state) => ['bad', 'warn', 'wait', 'good', 'done', undefined].indexOf(TONES[state]);

/** @type {(kind: string) => boolean} */
export const isService = (kind) => kind === 'service' || kind === 'system';

/** @type {(job: Summary) => Element} */
export function progress({ kind, done, count }) {
  const text = `${done} of ${count} ${isService(kind) ? 'up to date' : 'succeeded'}`;
  return h('span', { class: 'used' }, meter(done, count, { label: 'Progress', text }), h('small', {}, text));
}

/**
 * Formats a time with the name of its zone, which is the browser's unless one is given.
 * @param {number} seconds
 * @param {string} [zone]
 * @returns {string}
 */
export function zonedTime(seconds, zone) {
  const date = new Date(seconds * 1000);
  const timeZone = zone?.trim() ?? Intl.DateTimeFormat().resolvedOptions().timeZone;
  try {
    return `${date.toLocaleString('sv', { timeZone })} ${timeZone}`;
  } catch {
    // The browser does not know the zone.
    return `${date.toLocaleString('sv', { timeZone: 'UTC' })} UTC`;
  }
}
