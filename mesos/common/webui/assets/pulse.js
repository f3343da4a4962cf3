// The master's metrics, asked for once for the whole page, and how they were in the last hour.

import { extra, get, metrics, poll } from './api.js';
import { sinceStart } from './counter.js';

const EVERY = 4000;
const KEPT_SECONDS = 3600;

class Pulse extends EventTarget {
  /** The newest metrics by name; none before the first answer. */
  now = new Map();
  error = null;
  /** Who is looking. With `own_metrics`, the metrics cover only what that user may view. */
  viewer = null;
  #names = [];
  #history = [];

  start() {
    const forever = new AbortController().signal;
    const tell = () => this.dispatchEvent(new Event('beat'));
    this.look = poll(EVERY, async () => {
      if (!this.viewer || this.viewer.own_metrics || this.error) this.viewer = await get('viewer', {}, forever);
      if (this.viewer.own_metrics) {
        const own = new Map(Object.entries(this.viewer.own_metrics));
        this.#names = [...new Set([...this.#names, ...own.keys()])];
        return [null, own];
      }
      // What was before this page was opened, and what it has missed while nobody looked.
      const last = this.#history.at(-1)?.at ?? 0;
      const told = Date.now() / 1000 - last > 30 ? await extra('GET_HISTORY', {}, forever) : null;
      return [told, await metrics(forever)];
    }, ([told, now]) => {
      if (told) {
        this.#names = told.names ?? [];
        this.#history = (told.samples ?? []).map(({ at, values }) => ({ at, values: new Map(this.#names.map((name, index) => [name, values[index]])) }));
      }
      this.now = now;
      this.error = null;
      const at = Date.now() / 1000;
      this.#history.push({ at, values: new Map(this.#names.map((name) => [name, now.get(name) ?? (this.viewer.own_metrics && 0)])) });
      this.#history = this.#history.filter((sample) => at - sample.at < KEPT_SECONDS);
      tell();
    }, (error) => {
      this.error = error;
      tell();
    }, forever);
    // A line needs two points: the first ones come sooner.
    [900, 1800].forEach((wait) => setTimeout(this.look, wait));
  }

  get(name) {
    return this.now.get(name) ?? 0;
  }

  /** [time, value] pairs of a metric. */
  series(name) {
    return this.#history.map(({ at, values }) => [at, values.get(name)]).filter(([, value]) => Number.isFinite(value));
  }

  /** [time, value] pairs of a counter since the master started. */
  counter(name) {
    return sinceStart(this.series(name), this.now.get('master/uptime_secs') ?? Infinity, KEPT_SECONDS);
  }

  /** Returns who is looking, as soon as the master has said it. */
  async whoIsLooking() {
    while (!this.viewer) await new Promise((resolve) => this.addEventListener('beat', resolve, { once: true }));
    return this.viewer;
  }

  /** Calls a function with each beat, and at once, until the signal. */
  each(take, signal) {
    this.addEventListener('beat', () => take(this), { signal });
    take(this);
  }
}

export const pulse = new Pulse();
