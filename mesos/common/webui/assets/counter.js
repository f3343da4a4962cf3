// Counts events in the last minute from samples of one of the master's counters. Nothing is extrapolated.

/** @typedef {[number, number]} Sample A time in seconds since the epoch, and a value. */

const MINUTE = 60;

/** Seconds between the samples in the master's history, which limits how exactly a minute can be measured. */
const SAMPLE_INTERVAL = 10;

/**
 * Returns the samples of the running master. If it started within the last `kept` seconds, they begin with
 * the counter's initial value of 0.
 * @param {Sample[]} samples Oldest first. The last one was taken together with `uptime`.
 * @param {number} uptime
 * @param {number} kept
 * @returns {Sample[]}
 */
export function sinceStart(samples, uptime, kept) {
  const newest = samples.at(-1);
  if (!newest || uptime >= kept) return samples;
  const start = newest[0] - uptime;
  return [[start, 0], ...samples.filter(([at]) => at > start)];
}

/**
 * Returns, for each sample, the increase since the oldest sample that is at most a minute older.
 * @param {Sample[]} samples Oldest first.
 * @returns {Sample[]}
 */
export function increases(samples) {
  let from = 0;
  return samples.map(([at, value]) => {
    while (at - samples[from][0] > MINUTE) from += 1;
    return [at, Math.max(0, value - samples[from][1])];
  });
}

/**
 * Names the period that the last of the `increases` covers, such as "the last 23 s".
 * @param {Sample[]} samples Oldest first.
 * @returns {string}
 */
export function period(samples) {
  const now = samples.at(-1)?.[0] ?? 0;
  const from = samples.findIndex(([at]) => now - at <= MINUTE);
  const seconds = from < 0 ? 0 : Math.ceil(now - samples[from][0]);
  const isMinute = seconds === MINUTE || (from > 0 && seconds >= MINUTE - SAMPLE_INTERVAL);
  return isMinute ? 'the last minute' : `the last ${seconds} s`;
}
