// Numbers, times and states as people read them.

import { h } from './dom.js';

const number = new Intl.NumberFormat('en', { maximumFractionDigits: 2 });
const coarse = new Intl.NumberFormat('en', { maximumFractionDigits: 1 });

export const count = (value) => number.format(value ?? 0);

/** Megabytes, as Mesos counts memory and disk. */
export function megabytes(value = 0) {
  return bytes(value * 1024 * 1024);
}

export function bytes(value = 0) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit += 1;
  }
  return `${(unit ? coarse : number).format(value)} ${units[unit]}`;
}

export const percent = (part) => `${coarse.format(100 * (Number.isFinite(part) ? part : 0))}%`;

export function amount(name, value) {
  return name === 'mem' || name === 'disk' ? megabytes(value) : count(value);
}

/** An amount with what it is of, such as `2 CPUs`. */
export const named = (name, value) => `${amount(name, value)} ${name === 'cpus' ? 'CPUs' : name}`;

export const RESOURCES = { cpus: 'CPUs', mem: 'Memory', disk: 'Disk', gpus: 'GPUs' };

/** Seconds as `3 d 4 h`. */
export function duration(seconds) {
  if (!Number.isFinite(seconds)) return '';
  const parts = [['d', 86400], ['h', 3600], ['min', 60], ['s', 1]];
  if (seconds < 1) return seconds <= 0 ? '0 s' : `${Number((seconds * 1000).toPrecision(2))} ms`;
  const first = parts.findIndex(([, size]) => seconds >= size);
  const [unit, size] = parts[first];
  const whole = Math.floor(seconds / size);
  const below = parts[first + 1];
  const rest = below ? Math.floor((seconds - whole * size) / below[1]) : 0;
  return rest && whole < 10 ? `${whole} ${unit} ${rest} ${below[0]}` : `${whole} ${unit}`;
}

/** When something was, in seconds since the epoch: how long ago, and exactly when one points at it. */
export function ago(seconds) {
  if (!seconds || !Number.isFinite(seconds)) return h('span', { class: 'dim' }, '–');
  const date = new Date(seconds * 1000);
  const past = Date.now() / 1000 - seconds;
  const text = past < 0 ? `in ${duration(-past)}` : past < 1 ? 'now' : `${duration(past)} ago`;
  return h('time', { datetime: date.toISOString(), title: exact(seconds) }, text);
}

export function exact(seconds) {
  const date = new Date(seconds * 1000);
  return `${date.toLocaleDateString('sv')} ${date.toLocaleTimeString('sv')}.${String(date.getMilliseconds()).padStart(3, '0')}`;
}

export const nanoseconds = (time) => (time?.nanoseconds ?? 0) / 1e9;

/** What stands at the end of an id: the part that differs. */
export function shortId(id = '') {
  const found = /^[0-9a-f]{8}-[0-9a-f-]{27}(-.+)$/.exec(id);
  return found ? `…${found[1]}` : id;
}

/** The scalar sums of a list of resources, by name. */
export function sums(resources = []) {
  const totals = {};
  for (const { name, scalar } of resources) {
    if (scalar) totals[name] = (totals[name] ?? 0) + scalar.value;
  }
  return totals;
}

/** The processor time that an executor has taken, in seconds. */
export const cpuTime = (statistics) => (statistics.cpus_user_time_secs ?? 0) + (statistics.cpus_system_time_secs ?? 0);

/** Any resource as text. */
export function resource({ name, scalar, ranges, set }) {
  if (scalar) return `${name} ${amount(name, scalar.value)}`;
  if (ranges) return `${name} ${(ranges.range ?? []).map(({ begin, end }) => (begin === end ? begin : `${begin}–${end}`)).join(', ')}`;
  return `${name} ${(set?.item ?? []).join(', ')}`;
}

export const STATES = {
  TASK_STAGING: ['Staging', 'wait', 'The agent is preparing to launch the task.'],
  TASK_STARTING: ['Starting', 'wait', 'The executor is starting the task.'],
  TASK_RUNNING: ['Running', 'good', 'The task is running.'],
  TASK_KILLING: ['Killing', 'wait', 'The task is being killed.'],
  TASK_FINISHED: ['Finished', 'done', 'The task completed successfully.'],
  TASK_FAILED: ['Failed', 'bad', 'The task terminated with a failure.'],
  TASK_KILLED: ['Killed', 'off', 'The task was killed.'],
  TASK_ERROR: ['Error', 'bad', 'The task description is invalid, so the task never ran.'],
  TASK_LOST: ['Lost', 'bad', 'The state of the task is unknown, or it never started.'],
  TASK_DROPPED: ['Dropped', 'bad', 'The task never reached its executor.'],
  TASK_UNREACHABLE: ['Unreachable', 'warn', 'The agent is unreachable. The task may still be running.'],
  TASK_GONE: ['Gone', 'bad', 'The task terminated along with its agent.'],
  TASK_GONE_BY_OPERATOR: ['Gone by operator', 'bad', 'An operator marked the agent as gone.'],
  TASK_UNKNOWN: ['Unknown', 'warn', 'The task is unknown to the master.'],
};

export const ACTIVE_STATES = ['TASK_STAGING', 'TASK_STARTING', 'TASK_RUNNING', 'TASK_KILLING', 'TASK_UNREACHABLE'];

/** A state as a coloured word. */
export function state(name) {
  const [text, tone, meaning] = STATES[name] ?? [name, 'off', ''];
  return badge(text, tone, meaning);
}

export function badge(text, tone, title) {
  return h('span', { class: `badge ${tone}`, title }, text);
}

/** REASON_EXECUTOR_TERMINATED as `executor terminated`. */
export function words(constant = '') {
  return constant.replace(/^(REASON|SOURCE|TASK)_/, '').toLowerCase().replaceAll('_', ' ');
}
