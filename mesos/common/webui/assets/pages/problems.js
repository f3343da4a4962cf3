// The jobs and agents that need attention, and a cluster that has yet to be closed, for the top of the overview.

import { extra, get, poll } from '../api.js';
import { h, show } from '../dom.js';
import { ago, badge, shortId } from '../format.js';
import { link } from '../parts.js';
import { pulse } from '../pulse.js';
import { affectedAgents, describe, severity } from './conditions.js';
import { stateBadge, zonedTime } from './jobs/common.js';
import { JobServer, listServers } from './jobs/server.js';

/**
 * @typedef {{name: string, href: string, state: Element, reason: unknown, key?: string}} Problem
 * @typedef {{summary: import('./jobs/common.js').Summary, reason: string}} BrokenJob
 */

const SHOWN_MAX = 10;

/**
 * `notify` is told whether there are none.
 * @type {(notify: (isCalm: boolean) => void, signal: AbortSignal) => Element}
 */
export function problems(notify, signal) {
  const element = h('div', {});
  /** @type {Map<string, {at: number, jobs: Problem[]}>} */
  const known = new Map();
  /** @type {{jobs: ?Problem[], agents: ?Problem[], access: Problem[]}} */
  const found = { jobs: null, agents: null, access: [] };
  let hasServer = true;
  const draw = () => {
    const rows = [...rowsOf(found.access, 'access', '#/'), ...rowsOf(found.jobs ?? [], 'jobs', '#/jobs'), ...rowsOf(found.agents ?? [], 'agents', found.agents?.[SHOWN_MAX]?.key ? '#/agents' : '#/agents?show=absent')];
    show(element, rows.length > 0 && h('section', { class: 'card flush needs-attention' }, h('h2', {}, 'Needs attention'),
      h('table', { 'aria-label': 'Problems' }, h('tbody', {}, rows))),
    !hasServer && h('p', { class: 'dim' }, 'Jobs are not checked, because ', h('a', { href: '#/jobs' }, 'no job server is registered'), '.'));
    notify(found.jobs?.length === 0 && found.agents?.length === 0 && found.access.length === 0);
  };
  /** @type {(kind: 'jobs' | 'agents' | 'access') => (all: Problem[]) => void} */
  const take = (kind) => (all) => {
    found[kind] = all;
    draw();
  };
  // The page's header reports a master that does not respond.
  const keep = () => notify(false);
  const readJobs = async () => {
    const servers = await listServers(signal);
    hasServer = servers.length > 0;
    return ofJobs(servers, known, signal);
  };
  poll(3000, readJobs, take('jobs'), keep, signal);
  const refresh = poll(4000, () => ofAgents(signal), take('agents'), keep, signal);
  poll(10000, () => ofAccess(signal), take('access'), () => {}, signal);
  pulse.each(refresh, signal);
  return element;
}

/** @type {(all: Problem[], kind: string, href: string) => Element[]} */
function rowsOf(all, kind, href) {
  const rows = all.slice(0, SHOWN_MAX).map((it) => h('tr', { 'data-key': it.href + it.name + (it.key ?? '') },
    h('td', {}, h('a', { href: it.href }, it.name)), h('td', {}, it.state), h('td', { class: 'text wrap' }, it.reason)));
  const more = all.length - SHOWN_MAX;
  return more > 0 ? [...rows, h('tr', { 'data-key': kind }, h('td', { colspan: 3 }, h('a', { href }, `${more} more ${kind}`)))] : rows;
}

/**
 * @type {(all: import('./jobs/server.js').Listed[], known: Map<string, {at: number, jobs: Problem[]}>, signal: AbortSignal)
 *   => Promise<Problem[]>}
 */
async function ofJobs(all, known, signal) {
  const trusted = all.filter((it) => it.relayed_to);
  const lists = await Promise.all(trusted.map(async (listed) => {
    const server = JobServer.of(listed, all, signal);
    try {
      const jobs = (await brokenJobs(server)).map(({ summary, reason }) => ({ name: summary.name, href: server.link(summary.name), state: stateBadge(summary.state), reason }));
      known.set(listed.framework_id, { at: Date.now() / 1000, jobs });
      return jobs;
    } catch (error) {
      const last = known.get(listed.framework_id);
      const old = (last?.jobs ?? []).map((job) => ({ ...job, state: badge('outdated', 'off', undefined), reason: [`As of ${zonedTime(last?.at ?? 0)}: `, job.reason] }));
      return [{ name: 'Job server', href: '#/jobs', state: stateBadge('unreachable'), reason: /** @type {Error} */ (error).message }, ...old];
    }
  }));
  const skipped = all.length - trusted.length;
  const reason = `The jobs of ${skipped} of ${all.length} job servers are not checked, because the master does not trust them. See --job_server_addresses.`;
  return [...lists.flat(), ...(skipped > 0 ? [{ name: 'Job server', href: '#/jobs', state: badge('unchecked', 'off', undefined), reason }] : [])];
}

/** @type {(server: JobServer) => Promise<BrokenJob[]>} */
async function brokenJobs(server) {
  const jobs = /** @type {?BrokenJob[]} */ (await server.readIfSupported('problems'));
  if (jobs) return jobs;
  const all = /** @type {BrokenJob['summary'][]} */ (await server.read('jobs'));
  return all.filter((job) => ['failed', 'degraded', 'rolling_back', 'unknown'].includes(job.state)).map((summary) => ({ summary, reason: summary.rollout.error ?? '' }));
}

/**
 * Masters are closed last, so this one stands for the cluster.
 * @type {(signal: AbortSignal) => Promise<Problem[]>}
 */
async function ofAccess(signal) {
  /** @type {{stage: ?string}} */
  const { stage } = await get('access/status', {}, signal);
  const reason = ['Anyone who can reach it can run commands, because it was open before the upgrade. Run ',
    h('code', {}, 'mesos security close'), " on a master's machine, or accept this with ", h('code', {}, '--profile=open'), '.'];
  return stage === 'inherited' ? [{ name: 'Cluster', href: '#/', state: badge('open', 'warn', undefined), reason }] : [];
}

/** @type {(signal: AbortSignal) => Promise<Problem[]>} */
async function ofAgents(signal) {
  /** @type {{agents?: {agent_id: {value: string}, state: string, since?: number, hostname?: string}[]}} */
  const { agents: absent = [] } = await extra('LIST_ABSENT_AGENTS', {}, signal);
  /** @type {{slaves: {id: string, hostname: string, active: boolean, deactivated?: boolean}[]}} */
  const { slaves } = pulse.get('master/slaves_disconnected') > 0 ? await get('slaves', { fields: 'id,hostname,active,deactivated' }, signal) : { slaves: [] };
  const conditions = (await affectedAgents(signal)).flatMap((agent) => agent.conditions.map((condition) => ({ agent, condition })));
  conditions.sort((a, b) => Number(!a.condition.prevents_launches) - Number(!b.condition.prevents_launches));
  return [
    ...absent.filter((agent) => agent.state !== 'GONE').map((agent) => ({
      name: `Agent ${agent.hostname ?? shortId(agent.agent_id.value)}`,
      href: link.agent(agent.agent_id.value),
      state: stateBadge('unreachable'),
      reason: agent.state === 'EXPECTED' ? 'It has not registered with the leading master yet.' : ['It stopped responding ', ago(agent.since), '. Its tasks may still be running.'],
    })),
    ...slaves.filter((agent) => !agent.active && !agent.deactivated).map((agent) => ({
      name: `Agent ${agent.hostname}`,
      href: link.agent(agent.id),
      state: badge('disconnected', 'warn', undefined),
      reason: 'It has lost its connection to the master, and gets no new tasks.',
    })),
    ...conditions.map(({ agent, condition }) => ({
      name: `Agent ${agent.hostname}`,
      href: link.agent(agent.agent_id.value),
      state: severity(condition),
      reason: describe(condition),
      key: `${condition.kind} ${condition.subject}`,
    })),
  ];
}
