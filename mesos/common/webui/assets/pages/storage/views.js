// The tables and cards of the storage page.

import { h, visible } from '../../dom.js';
import { ago, badge, bytes, count } from '../../format.js';
import { facts, link } from '../../parts.js';
import { volumeName } from './model.js';

/** @import { Failure, Provider, Row, Snapshot, StorageError, User, Volume } from './model.js' */

/**
 * @template T
 * @typedef {{name: string, title: string, cell: (row: Row<T>) => unknown, by?: (row: Row<T>) => string | number, end?: boolean,
 *   low?: number, wide?: boolean}} Column
 */

/** The maximum number of users shown per volume, notes per provider, and errors per page. */
const USERS_MAX = 5;
const NOTES_MAX = 20;
const ERRORS_MAX = 200;

const none = () => h('span', { class: 'dim' }, '–');

/** @param {Row<unknown>} row */
const agentLink = ({ agent }) => h('a', { href: link.agent(agent.id), title: agent.id }, agent.hostname);

/** @param {string | undefined} role */
const roleLink = (role) => (role ? h('a', { class: 'label', href: link.role(role) }, role) : none());

/** @param {number | undefined} value */
const size = (value) => (value === undefined ? none() : bytes(value));

/** @param {Row<unknown>} row */
const providerName = ({ provider, external }) => (external ? `${provider} (external)` : provider);

/** @param {User} user */
export const userName = (user) => user.task_id?.value ?? user.executor_id?.value ?? user.container_id ?? '';

/** @param {User} user */
function userLink(user) {
  const framework = user.framework_id?.value;
  const href = framework && (user.task_id ? link.task(framework, user.task_id.value) : link.framework(framework));
  return h(href ? 'a' : 'span', { href, title: visible(userName(user)) }, userName(user));
}

/** @param {Row<Volume>} row */
function users({ item: { users: all = [] } }) {
  if (all.length === 0) return none();
  return [all.slice(0, USERS_MAX).map((user, index) => [index > 0 && ', ', userLink(user)]), all.length > USERS_MAX && ` and ${count(all.length - USERS_MAX)} more`];
}

/**
 * @param {Volume} volume
 * @returns {[string, string, string]} The text, tone and tooltip of its badge.
 */
function volumeState({ busy, users: all, last_error: error }) {
  if (error) return ['Error', 'bad', visible(error.message)];
  if (busy) return ['Busy', 'wait', 'An operation on the volume is in progress.'];
  return all?.length ? ['In use', 'good', 'A task or container uses the volume.'] : ['Unused', 'off', 'No task uses the volume.'];
}

/** @type {Column<Volume>[]} */
export const VOLUME_COLUMNS = [
  { name: 'name', title: 'Volume', wide: true, by: ({ item }) => volumeName(item), cell: ({ item }) => h('span', { title: visible(item.id ?? volumeName(item)) }, volumeName(item)) },
  { name: 'state', title: 'State', by: ({ item }) => volumeState(item)[0], cell: ({ item }) => badge(...volumeState(item)) },
  { name: 'agent', title: 'Agent', low: 1, by: ({ agent }) => agent.hostname, cell: agentLink },
  { name: 'role', title: 'Role', low: 1, by: ({ item }) => item.role ?? '', cell: ({ item }) => roleLink(item.role) },
  { name: 'provider', title: 'Provider', low: 2, by: providerName, cell: (row) => providerName(row) || h('span', { class: 'dim' }, 'Agent disk') },
  { name: 'profile', title: 'Profile', low: 2, by: ({ item }) => item.profile ?? '', cell: ({ item }) => item.profile ?? none() },
  { name: 'size', title: 'Size', end: true, by: ({ item }) => item.bytes ?? 0, cell: ({ item }) => size(item.bytes) },
  { name: 'users', title: 'Used by', wide: true, by: ({ item }) => item.users?.length ?? 0, cell: users },
  { name: 'error', title: 'Last error', low: 2, wide: true, cell: ({ item: { last_error: error } }) => (error ? h('span', { class: 'failure', title: visible(error.message) }, error.message) : none()) },
];

/** @type {Column<Snapshot>[]} */
export const SNAPSHOT_COLUMNS = [
  { name: 'name', title: 'Snapshot', wide: true, by: ({ item }) => item.name, cell: ({ item }) => h('span', { title: visible(item.id) }, item.name) },
  { name: 'volume', title: 'Volume', wide: true, by: ({ item }) => volumeName(item.source), cell: ({ item }) => volumeName(item.source) },
  { name: 'agent', title: 'Agent', low: 1, by: ({ agent }) => agent.hostname, cell: agentLink },
  { name: 'role', title: 'Role', low: 1, by: ({ item }) => item.source?.role ?? '', cell: ({ item }) => roleLink(item.source?.role) },
  { name: 'provider', title: 'Provider', low: 2, by: providerName, cell: providerName },
  { name: 'size', title: 'Size', end: true, by: ({ item }) => item.source?.bytes ?? 0, cell: ({ item }) => size(item.source?.bytes) },
  { name: 'created', title: 'Created', end: true, by: ({ item }) => item.created_secs ?? 0, cell: ({ item }) => ago(item.created_secs) },
];

/** @param {StorageError | undefined} error */
function errorText(error) {
  return error && [h('span', { class: 'failure' }, error.message), error.at_secs !== undefined && h('span', { class: 'dim' }, ' · ', ago(error.at_secs))];
}

/** @param {Row<Provider>} row */
export function providerCard(row) {
  const { pools = [], notes = [], volumes = [], ...provider } = row.item;
  const state = provider.ready ? badge('Ready', 'good', 'The provider is connected to its plugin.') : badge('Not ready', 'warn', 'The provider has not connected to its plugin.');
  const total = volumes.reduce((sum, volume) => sum + (volume.bytes ?? 0), 0);
  const features = [provider.can_grow && 'expansion', provider.can_snapshot && 'snapshots'].filter(Boolean);
  return h('section', { class: 'card wrap', 'data-key': row.key },
    h('h2', {}, providerName(row), state),
    facts([
      ['Agent', agentLink(row)],
      ['Plugin', [provider.plugin, provider.plugin_version].filter(Boolean).join(' ')],
      ['Supports', features.length > 0 && features.map((name) => h('span', { class: 'label' }, name))],
      ['Volumes', [count(volumes.length), total > 0 && ` (${bytes(total)})`]],
      ['Last error', errorText(provider.last_error)],
    ]),
    pools.length > 0 && [h('h3', {}, 'Pools by profile'), facts(pools.map((pool) => [pool.profile, [
      pool.available_bytes !== undefined && h('p', {}, `${bytes(pool.available_bytes)} available`), errorText(pool.last_error)]]))],
    notes.length > 0 && [h('h3', {}, 'Notes'), notes.slice(0, NOTES_MAX).map((note) => h('p', {}, note))],
    notes.length > NOTES_MAX && h('p', { class: 'dim' }, `${count(notes.length - NOTES_MAX)} more notes are listed by `, h('code', {}, 'mesos volumes --pools')));
}

/**
 * Lists errors in full, most recent first. Errors without a time are current.
 * @param {Row<Failure>[]} rows
 */
export function errorList(rows) {
  /** @param {Row<Failure>} row */
  const time = ({ item }) => item.error.at_secs ?? Number.MAX_VALUE;
  return h('section', { class: 'card flush' }, h('ul', { class: 'messages', 'aria-label': 'Errors' },
    rows.toSorted((a, b) => time(b) - time(a)).slice(0, ERRORS_MAX).map((row) => h('li', {},
      h('p', {}, h('strong', {}, row.item.subject), ' · ', row.provider && `${providerName(row)} on `, agentLink(row)),
      h('p', {}, errorText(row.item.error)))),
    rows.length > ERRORS_MAX && h('li', { class: 'dim' }, `${count(rows.length - ERRORS_MAX)} older errors are not shown. Use the filter to find them.`)));
}
