// The job server's API. The master's pages reach it through the master, and its own pages directly.

import { ApiError, get, send } from '../../api.js';

/**
 * @typedef {{name: string, url: ?string, verified: boolean, framework_id: string, connected: boolean,
 *   relayed_to: ?string}} Listed
 */

/** Whether the page is part of the master's web UI. */
export const isOnMaster = document.body.dataset.server !== 'jobs';

/** The master relays to no such job server. */
export class NoServer extends ApiError {
  /** @param {Listed[]} claimants */
  constructor(claimants) {
    super('No trusted job server is registered with the master.', 404);
    this.claimants = claimants;
  }
}

/**
 * Returns the frameworks that claim to be job servers, the connected ones first.
 * @type {(signal?: AbortSignal) => Promise<Listed[]>}
 */
export async function listServers(signal) {
  /** @type {{job_servers: Listed[]}} */
  const { job_servers: all } = await get('job-servers', {}, signal);
  return all.sort((a, b) => Number(b.connected) - Number(a.connected));
}

export class JobServer {
  /** @type {?string} */
  #address = null;

  /** @type {Listed[]} */
  all = [];

  /**
   * @param {?string} frameworkId Defaults to the first trusted server.
   * @param {AbortSignal} [signal]
   */
  constructor(frameworkId, signal) {
    this.frameworkId = frameworkId;
    this.signal = signal;
  }

  /** @type {(listed: Listed, all: Listed[], signal?: AbortSignal) => JobServer} */
  static of(listed, all, signal) {
    const server = new JobServer(listed.framework_id, signal);
    server.#address = listed.relayed_to;
    server.all = all;
    return server;
  }

  /** @type {(job: string) => string} */
  link(job) {
    const isAmbiguous = this.all.filter((it) => it.relayed_to).length > 1;
    return `#/jobs/${encodeURIComponent(job)}${isAmbiguous ? `?server=${encodeURIComponent(this.frameworkId ?? '')}` : ''}`;
  }

  /** @type {(path: string) => Promise<unknown>} */
  read(path) {
    return this.#request('job-reads', path, path, { signal: this.signal });
  }

  /**
   * Returns null if the server's release lacks the route.
   * @type {(path: string) => Promise<unknown>}
   */
  readIfSupported(path) {
    return this.read(path).catch((error) => {
      if (error.status === 404 && !(error instanceof NoServer)) return null;
      throw error;
    });
  }

  /** @type {(job: string, action: string, content: object) => Promise<unknown>} */
  act(job, action, content) {
    const path = `${encodeURIComponent(job)}/${action}`;
    return this.#request('job-actions', path, `jobs/${path}`, { method: 'POST', body: JSON.stringify(content) });
  }

  /** @type {(relay: string, relayed: string, direct: string, options: RequestInit) => Promise<unknown>} */
  async #request(relay, relayed, direct, options) {
    if (!isOnMaster) return (await send(`jobs/v1/${direct}`, options, 'job server')).json();
    this.#address ??= await this.#locate();
    try {
      return await (await send(`${relay}/${this.#address}/${relayed}`, options)).json();
    } catch (error) {
      // Another server may have taken over.
      this.#address = null;
      throw error;
    }
  }

  /** @type {() => Promise<string>} */
  async #locate() {
    this.all = await listServers(this.signal);
    const found = this.all.find((it) => it.relayed_to && (!this.frameworkId || it.framework_id === this.frameworkId));
    if (!found?.relayed_to) throw new NoServer(this.all);
    this.frameworkId = found.framework_id;
    return found.relayed_to;
  }
}
