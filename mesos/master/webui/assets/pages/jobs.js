// The list of jobs. A master without an embedded job server links to the registered ones.

import { get, poll } from '../api.js';
import { h, show } from '../dom.js';
import { heading, notice, problem } from '../parts.js';
import { filter, matches, Table } from '../table.js';
import { isOnMaster, outage, progress, request, stateBadge, zonedTime } from './jobs/common.js';

/** @typedef {import('./jobs/common.js').Summary} Summary */
/** @typedef {{name: string, principal: string | null, url: string | null, verified: boolean}} Server */

/** @type {(job: Summary) => string} */
const link = (job) => `#/jobs/${job.name}`;

/** @type {{name: string, title: string, low?: number, wide?: boolean, by?: (job: Summary) => unknown, cell: (job: Summary) => unknown}[]} */
const COLUMNS = [
  { name: 'name', title: 'Name', wide: true, by: (job) => job.name, cell: (job) => h('a', { href: link(job) }, job.name) },
  { name: 'kind', title: 'Kind', low: 1, by: (job) => job.kind, cell: (job) => job.kind },
  { name: 'state', title: 'State', by: (job) => job.state, cell: (job) => stateBadge(job.state) },
  { name: 'running', title: 'Running', by: (job) => job.healthy, cell: (job) => `${job.healthy} of ${job.count}` },
  { name: 'version', title: 'Version', low: 2, cell: (job) => job.version },
  { name: 'progress', title: 'Progress', low: 1, cell: (job) => (job.next_run ? `Next run: ${zonedTime(job.next_run)}` : progress(job)) },
];

/** @type {(body: HTMLElement, place: {signal: AbortSignal}) => void} */
export default function page(body, { signal }) {
  /** @type {Summary[]} */
  let jobs = [];
  let words = '';
  let loadedAt = 0;
  const errors = h('div', {});
  const empty = () => (jobs.length > 0 ? 'No matching jobs.' : 'There are no jobs. Create one with "mesos job init".');
  const table = new Table(COLUMNS, { label: 'Jobs', key: link, link, empty }, signal);
  const draw = () => table.set(jobs.filter((job) => matches(words, job.name, job.kind, job.state)));
  const search = filter('Filter by name, kind or state', '', (/** @type {string} */ text) => { words = text; draw(); });
  show(body, heading('Jobs'), h('div', { class: 'bar' }, search), errors, table.element);

  /** @type {(error: {status?: number, message?: string}) => void} */
  const fail = (error) => {
    if (isOnMaster && error.status === 404) servers(signal).catch(problem).then((found) => show(body, heading('Jobs'), found));
    else show(errors, outage(error, 'Failed to load jobs', loadedAt));
  };
  poll(2000, () => request('jobs', { signal }), (/** @type {Summary[]} */ all) => { jobs = all; loadedAt = Date.now(); show(errors); draw(); }, fail, signal);
}

/** @type {(signal: AbortSignal) => Promise<Element[]>} */
async function servers(signal) {
  /** @type {{job_servers: Server[]}} */
  const { job_servers: found } = await get('job-servers', {}, signal);
  if (found.length === 0) return [notice('No job server has jobs on this cluster. Start one with ', h('code', {}, 'mesos job serve'), '.')];
  return found.map((it) => notice(`Jobs of framework ${it.name}`, it.principal && ` (principal ${it.principal})`, ': ', ...destination(it)));
}

/**
 * Any framework can claim to be a job server, and its page would ask for a password.
 * @type {(server: Server) => unknown[]}
 */
function destination({ url, verified }) {
  if (verified && url && /^https?:/i.test(url)) return [h('a', { href: url }, url)];
  return ['its address is not shown, because its principal is not in the master\'s ', h('code', {}, '--job_server_principals'), '.'];
}
