// Loads the storage of agents through the master's proxy, and flattens it into rows.

import { agentPath, ApiError, get } from '../../api.js';

/**
 * @typedef {{value: string}} Id
 * @typedef {{message: string, at_secs?: number}} StorageError
 * @typedef {{framework_id?: Id, task_id?: Id, executor_id?: Id, container_id?: string}} User
 * @typedef {{name?: string, id?: string, type?: string, profile?: string, role?: string, bytes?: number, users?: User[],
 *   busy?: boolean, last_error?: StorageError}} Volume
 * @typedef {{name: string, id: string, source?: Volume, created_secs?: number}} Snapshot
 * @typedef {{profile: string, available_bytes?: number, last_error?: StorageError}} Pool
 * @typedef {{name: string, ready?: boolean, plugin?: string, plugin_version?: string, can_grow?: boolean, can_snapshot?: boolean,
 *   pools?: Pool[], volumes?: Volume[], snapshots?: Snapshot[], last_error?: StorageError, notes?: string[]}} Provider
 * @typedef {{providers?: Provider[], volumes?: Volume[], external_plugins?: Provider[]}} Storage
 * @typedef {{id: string, hostname: string, capabilities?: string[], reserved_resources?: Record<string, {disk?: number}>}} Agent
 * @typedef {{storage?: Storage, failure?: string, unsupported?: boolean}} Report The outcome of querying one agent.
 * @typedef {{subject: string, error: StorageError}} Failure
 * @typedef {{volumes: Row<Volume>[], providers: Row<Provider>[], snapshots: Row<Snapshot>[], errors: Row<Failure>[]}} Rows
 */

/**
 * An item with its location. `provider` is empty for an agent's own disks.
 * @template T
 * @typedef {{key: string, agent: Agent, provider: string, external: boolean, item: T}} Row
 */

/** Browsers open six connections per host. This leaves some for the rest of the UI. */
const REQUESTS_MAX = 4;

/**
 * Returns the registered agents, starting with those that are most likely to have volumes.
 * @param {AbortSignal} signal
 * @returns {Promise<Agent[]>}
 */
export async function loadAgents(signal) {
  /** @type {{slaves: Agent[]}} */
  const { slaves } = await get('slaves', { fields: 'id,hostname,capabilities,reserved_resources' }, signal);
  const collator = new Intl.Collator('en', { numeric: true });
  return slaves.sort((a, b) => priority(b) - priority(a) || collator.compare(a.hostname, b.hostname) || collator.compare(a.id, b.id));
}

/** @param {Agent} agent */
function priority({ capabilities = [], reserved_resources: reserved = {} }) {
  // Every persistent volume is reserved disk.
  return 2 * Number(Object.values(reserved).some(({ disk }) => disk)) + Number(capabilities.includes('RESOURCE_PROVIDER'));
}

/**
 * Queries agents and calls `receive` with each outcome, so that a slow agent does not delay the others.
 * @param {Agent[]} agents
 * @param {(agent: Agent, report: Report) => void} receive
 * @param {AbortSignal} signal
 */
export async function loadStorage(agents, receive, signal) {
  const queue = agents.values();
  await Promise.all(Array.from({ length: REQUESTS_MAX }, async () => {
    for (const agent of queue) {
      try {
        receive(agent, { storage: await get(agentPath(agent.id, 'storage'), {}, signal) });
      } catch (error) {
        if (signal.aborted) return;
        const unsupported = error instanceof ApiError && error.status === 404;
        receive(agent, unsupported ? { unsupported } : { failure: error instanceof Error ? error.message : String(error) });
      }
    }
  }));
}

/** @param {Volume | undefined} volume */
export const volumeName = (volume) => volume?.name ?? volume?.id ?? '';

/**
 * @param {Agent[]} agents
 * @param {Map<string, Report>} reports By agent ID.
 * @returns {Rows}
 */
export function flatten(agents, reports) {
  /** @type {Rows} */
  const rows = { volumes: [], providers: [], snapshots: [], errors: [] };
  for (const agent of agents) {
    const { storage = {}, failure } = reports.get(agent.id) ?? {};
    if (failure) rows.errors.push({ key: agent.id, agent, provider: '', external: false, item: { subject: 'Failed to load storage', error: { message: failure } } });
    addProvider(rows, agent, { name: '', volumes: storage.volumes }, false);
    for (const provider of storage.providers ?? []) addProvider(rows, agent, provider, false);
    for (const plugin of storage.external_plugins ?? []) addProvider(rows, agent, plugin, true);
  }
  return rows;
}

/**
 * @param {Rows} rows
 * @param {Agent} agent
 * @param {Provider} provider Unnamed for the agent's own disks.
 * @param {boolean} external
 */
function addProvider(rows, agent, provider, external) {
  /** @type {<T>(item: T, ...identity: unknown[]) => Row<T>} */
  const row = (item, ...identity) => ({ key: JSON.stringify([agent.id, provider.name, external, identity]), agent, provider: provider.name, external, item });
  /** @type {(subject: string, error?: StorageError) => void} */
  const addError = (subject, error) => {
    if (error) rows.errors.push(row({ subject, error }, subject));
  };
  const before = rows.errors.length;
  if (provider.name) rows.providers.push(row(provider));
  for (const pool of provider.pools ?? []) addError(`Pool ${pool.profile}`, pool.last_error);
  for (const volume of provider.volumes ?? []) {
    rows.volumes.push(row(volume, volume.role, volume.name, volume.id));
    addError(`Volume ${volumeName(volume)}`, volume.last_error);
  }
  for (const snapshot of provider.snapshots ?? []) rows.snapshots.push(row(snapshot, snapshot.name));
  // A provider's last error may repeat that of a pool or volume.
  if (!rows.errors.slice(before).some(({ item }) => item.error.message === provider.last_error?.message)) addError('Provider', provider.last_error);
}
