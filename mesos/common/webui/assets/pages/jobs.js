// The list of jobs, the broken ones first.

import { poll } from '../api.js';
import { h, show } from '../dom.js';
import { heading, notice } from '../parts.js';
import { filter, matches, Table } from '../table.js';
import { outage, progress, stateBadge, urgency, zonedTime } from './jobs/common.js';
import { limitCell, Memory, memoryCell, plot } from './jobs/memory.js';
import { isOnMaster, JobServer, NoServer } from './jobs/server.js';

/** @typedef {import('./jobs/common.js').Summary} Summary */
/** @typedef {import('./jobs/server.js').Listed} Listed */
/** @typedef {{name: string, title: string, low?: number, by?: (job: Summary) => unknown, cell: (job: Summary) => unknown}} Column */

/** @type {(link: (job: Summary) => string, use: (job: Summary) => import('./jobs/memory.js').Use | undefined) => Column[]} */
function columns(link, use) {
  /** @type {(job: Summary) => unknown} */
  const course = (job) => {
    const found = use(job);
    return found && h('span', { class: 'spark' }, plot(found));
  };
  /** @type {Column[]} */
  const memory = [
    { name: 'memory', title: 'Memory / request', by: (job) => -(use(job)?.used ?? 0), cell: (job) => memoryCell(use(job)) },
    { name: 'limit', title: 'Limit', low: 1, cell: (job) => limitCell(use(job)) },
    { name: 'course', title: '', low: 2, cell: course },
  ];
  return [
    { name: 'name', title: 'Name', by: (job) => job.name, cell: (job) => h('a', { href: link(job) }, job.name) },
    { name: 'kind', title: 'Kind', low: 1, by: (job) => job.kind, cell: (job) => job.kind },
    { name: 'state', title: 'State', by: (job) => urgency(job.state), cell: (job) => stateBadge(job.state) },
    { name: 'running', title: 'Running', by: (job) => job.healthy, cell: (job) => `${job.healthy} of ${job.count}` },
    { name: 'version', title: 'Version', low: 2, cell: (job) => job.version },
    { name: 'progress', title: 'Progress', low: 1, cell: (job) => (job.next_run ? `Next run: ${zonedTime(job.next_run)}` : progress(job)) },
    ...(isOnMaster ? memory : []),
  ];
}

/** @type {(body: HTMLElement, place: {query?: URLSearchParams, signal: AbortSignal}) => void} */
export default function page(body, { query, signal }) {
  const server = new JobServer(query?.get('server') ?? null, signal);
  /** @type {Summary[]} */
  let jobs = [];
  /** @type {?Memory} */
  let memory = null;
  let words = '';
  let loadedAt = 0;
  const servers = h('div', {});
  const errors = h('div', {});
  const empty = () => (jobs.length > 0 ? 'No matching jobs.' : 'There are no jobs. Create one with "mesos job init".');
  /** @type {(job: Summary) => string} */
  const link = (job) => server.link(job.name);
  const table = new Table(columns(link, (job) => memory?.uses.get(job.name)), { label: 'Jobs', key: link, link, empty, order: ['state', 1] }, signal);
  const memoryErrors = h('div', {});
  const draw = () => {
    table.set(jobs.filter((job) => matches(words, job.name, job.kind, job.state)));
    show(memoryErrors, memory?.error && notice(`The memory use is incomplete or outdated. ${memory.error.message}`));
  };
  const search = filter('Filter by name, kind or state', '', (/** @type {string} */ text) => { words = text; draw(); });
  show(body, heading('Jobs'), h('div', { class: 'bar' }, search), servers, errors, memoryErrors, table.element);

  /** @type {(all: Summary[]) => void} */
  const take = (all) => {
    jobs = all;
    loadedAt = Date.now();
    if (server.frameworkId && isOnMaster) memory ??= new Memory({ framework_id: server.frameworkId }, (task) => [task.split('.')[0]], draw, signal);
    show(servers, otherServers(server.all, server.frameworkId));
    show(errors);
    table.element.hidden = false;
    table.element.classList.remove('outdated');
    draw();
  };
  /** @type {(error: Error) => void} */
  const fail = (error) => {
    table.element.classList.toggle('outdated', loadedAt > 0);
    table.element.hidden = loadedAt === 0;
    if (error instanceof NoServer && loadedAt === 0) {
      show(servers, error.claimants.length === 0
        ? notice('No job server is registered with this master. Start one with ', h('code', {}, 'mesos job serve'), '. If it runs, ', h('code', {}, 'mesos problems'), ' shows why it is not registered.')
        : otherServers(error.claimants, null));
    } else {
      show(errors, outage(error, 'Failed to load jobs', loadedAt));
    }
  };
  poll(2000, () => server.read('jobs'), take, fail, signal);
}

/**
 * Any framework can claim to be a job server, so nothing of an unverified one is shown.
 * @type {(all: Listed[], selected: ?string) => unknown[]}
 */
function otherServers(all, selected) {
  const others = all.filter((it) => it.framework_id !== selected);
  const linked = others.filter((it) => !it.relayed_to && it.verified && /^https?:/i.test(it.url ?? ''));
  const unverified = others.filter((it) => !it.relayed_to && !it.verified).length;
  return [
    others.filter((it) => it.relayed_to).map((it) => notice('Another job server: ',
      h('a', { href: `#/jobs?server=${encodeURIComponent(it.framework_id)}` }, it.relayed_to))),
    linked.map((it) => notice(`Jobs of framework ${it.name}: `, h('a', { href: it.url }, it.url))),
    unverified > 0 && notice(h('a', { href: '#/frameworks' }, `${unverified} unverified ${unverified === 1 ? 'framework claims' : 'frameworks claim'}`),
      ' to be a job server. To show the jobs of one, add its address to the master\'s ', h('code', {}, '--job_server_addresses'), '.'),
  ];
}
