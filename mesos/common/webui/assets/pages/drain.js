// The dialog that drains an agent, by default after moving its services.

import { call, get, send } from '../api.js';
import { h, show } from '../dom.js';
import { ask, tell } from '../parts.js';

/**
 * @typedef {{id: string, hostname: string}} Agent
 * @typedef {{job: string, server: string, tasks: number, healthy_elsewhere: number, count: number,
 *   migration: 'moves' | 'waits' | 'stays', problem: ?string}} Effect
 * @typedef {{interruptions: {message: string, breaks_min_healthy: boolean, is_pinned: boolean}[], effects: Effect[],
 *   moves: {job: string, problem: ?string}[], checked: string[], unchecked: string[]}} Verdict
 */

const OUTCOMES = { moves: 'moved first, once other agents have room', waits: 'left to finish first', stays: 'stopped until the agent is reactivated' };
const UNCHECKED = 'The effect on some jobs could not be checked, because the agent is not registered, or their job server is not trusted or not responding.';
const NO_SERVER = 'No job server has responded, so an earlier migration from this agent may be unfinished.';
// Leaves time to begin the drain before the lock expires.
const LOCKED_CHECK_MS_MAX = 50_000;

/** @type {(agent: Agent) => Promise<Verdict>} */
const verdictOf = (agent) => get('drain-verdict', { agent: agent.id })
  .catch(() => ({ interruptions: [], effects: [], moves: [], checked: [], unchecked: [''] }));

/** @type {(text: string, problem: ?string) => string} */
const withProblem = (text, problem) => (problem ? `${text} (${problem})` : text);

/** @type {(verdict: Verdict, migrates: boolean) => Verdict['interruptions']} */
const interruptions = (verdict, migrates) => verdict.interruptions.filter((it) => it.is_pinned || !migrates);

/** @type {(verdict: Verdict, migrates: boolean) => unknown[]} */
function describe(verdict, migrates) {
  /** @type {(effect: Effect) => string} */
  const text = ({ job, tasks, migration, count, healthy_elsewhere: left }) => (
    `${job}: ${tasks} ${tasks === 1 ? 'task is' : 'tasks are'} ${migrates ? OUTCOMES[migration] : 'killed'}. Healthy on other agents: ${left} of ${count}.`);
  const warnings = [
    ...interruptions(verdict, migrates).map(({ message }) => `${message}.`),
    ...verdict.moves.map(({ job }) => `${job} has not finished moving off this agent.`),
    ...verdict.unchecked.slice(0, 1).map(() => UNCHECKED),
  ];
  return [
    verdict.effects.map((effect) => h('span', { class: 'effect' }, text(effect))),
    warnings.map((warning) => h('span', { class: 'effect failure' }, `Warning: ${warning}`)),
  ];
}

/** @type {(agent: Agent) => Promise<void>} */
export async function askToDrain(agent) {
  let verdict = await verdictOf(agent);
  let hadMoves = false;
  const effects = h('span', {});
  const progress = h('b', { class: 'effect', role: 'status' });
  /** @type {(text: string) => void} */
  const report = (text) => show(progress, text);
  /** @type {(name: string) => HTMLInputElement} */
  const field = (name) => /** @type {HTMLInputElement} */ (effects.closest('form')?.elements.namedItem(name));
  const mustForce = () => interruptions(verdict, field('migrate').checked).some((it) => it.breaks_min_healthy);
  const draw = () => {
    show(effects, describe(verdict, field('migrate').checked));
    field('force').required = mustForce();
    field('force').closest('label')?.toggleAttribute('hidden', !mustForce());
  };
  /** @type {(migrate: boolean, force: boolean) => Promise<void>} */
  const check = async (migrate, force) => {
    const hadDoubts = verdict.unchecked.length > 0;
    hadMoves ||= verdict.moves.length > 0;
    verdict = await verdictOf(agent);
    draw();
    if (migrate && hadMoves && verdict.checked.length === 0) throw new Error(NO_SERVER);
    if (mustForce() && !force) throw new Error('A job would now go below its min_healthy.');
    if (verdict.unchecked.length > 0 && (migrate || !hadDoubts)) throw new Error(`${UNCHECKED} Drain without moving to go on.`);
  };
  /** @type {(form: {migrate?: string, force?: string, seconds: string}) => Promise<void>} */
  const run = async ({ migrate, force, seconds }) => {
    await check(Boolean(migrate), Boolean(force));
    const hasJobs = verdict.effects.length > 0 || verdict.moves.length > 0;
    if (migrate && hasJobs && !await moveJobs(agent, report, () => effects.isConnected)) {
      tell(`${agent.hostname} is deactivated, but not drained. Moves that have begun continue.`);
      return;
    }
    if (migrate && hasJobs) report('The agent is deactivated.');
    const drain = () => call('DRAIN_AGENT', { agent_id: { value: agent.id }, ...(seconds && { max_grace_period: { nanoseconds: Number(seconds) * 1e9 } }) });
    const checkAndDrain = async () => {
      const began = Date.now();
      await check(Boolean(migrate), false);
      if (migrate) {
        await requireDeactivated(agent, report);
        const late = verdict.effects.find((effect) => effect.migration !== 'stays');
        if (late) throw new Error(`Nothing was drained, because ${late.job} has a task on the agent again.`);
      }
      if (Date.now() - began > LOCKED_CHECK_MS_MAX) throw new Error('Nothing was drained, because the last check of the jobs timed out.');
      if (!effects.isConnected) throw new Error('The drain was canceled.');
      await drain();
    };
    await (hasJobs && !force ? withDrainLock(checkAndDrain, report) : drain());
    tell(`${agent.hostname} is draining.`);
  };
  ask(/** @type {Parameters<typeof ask>[0]} */ (/** @type {unknown} */ ({
    title: `Drain ${agent.hostname}?`,
    text: ['A drain kills all tasks on this agent, and no new tasks launch until it is reactivated.', effects, progress],
    action: 'Drain',
    fields: [
      { label: 'Migrate: move the services to other agents first', name: 'migrate', type: 'checkbox', checked: true, onchange: draw },
      { label: 'Drain although a job goes below its min_healthy', name: 'force', type: 'checkbox' },
      { label: 'Maximum grace period (seconds)', hint: 'Leave empty to use the grace period of each task.', name: 'seconds', type: 'number', min: 0, step: 1 },
    ],
    run,
  })));
  draw();
}

/**
 * Returns whether all tasks that can leave the agent have left it, and their successors are healthy. It gives up when
 * `isWanted` returns false.
 * @type {(agent: Agent, report: (text: string) => void, isWanted: () => boolean) => Promise<boolean>}
 */
async function moveJobs(agent, report, isWanted) {
  await call('DEACTIVATE_AGENT', { agent_id: { value: agent.id } });
  /** @type {Set<string>} */
  const servers = new Set();
  let hasRequested = false;
  while (isWanted()) {
    const { effects, moves, checked, unchecked } = await verdictOf(agent);
    // This follows the verdict, so that a task which has started on the reactivated agent is not moved. Without a verdict,
    // the master may be down.
    if (checked.length > 0) await requireDeactivated(agent, report);
    const left = effects.filter((effect) => effect.migration !== 'stays');
    const onTheWay = moves.filter((move) => !left.some(({ job }) => job === move.job));
    const names = [
      ...left.map(({ job, problem }) => withProblem(job, problem)),
      ...onTheWay.map(({ job, problem }) => withProblem(`${job} to become healthy`, problem)),
    ];
    // A new master does not know a server without tasks until it subscribes again.
    for (const name of checked) servers.add(name);
    const isComplete = unchecked.length === 0 && [...servers].every((name) => checked.includes(name));
    if (names.length === 0 && isComplete) return isWanted();
    report(`The agent is deactivated. Keep this dialog open while it waits for ${names.join(', ') || 'the job server'}.`);
    const moving = left.filter((effect) => effect.migration === 'moves');
    const request = async () => {
      if (isWanted()) await requestMoves(agent, moving);
    };
    const checkAndRequest = () => requireDeactivated(agent, report).then(request);
    // A move can stop a task on which another drain has just counted. Repeating the request covers a task that was
    // launched just before the deactivation.
    await (hasRequested || moving.length === 0 ? request() : withDrainLock(checkAndRequest, report));
    hasRequested ||= moving.length > 0;
    await new Promise((resolve) => { setTimeout(resolve, 1000); });
  }
  return false;
}

/** @type {(agent: Agent, report: (text: string) => void) => Promise<void>} */
async function requireDeactivated(agent, report) {
  /** @type {{slaves: {deactivated?: boolean}[]}} */
  const { slaves } = await get('slaves', { slave_id: agent.id, fields: 'id,deactivated' });
  if (slaves.every(({ deactivated }) => deactivated)) return;
  report('');
  throw new Error('Nothing was drained, because the agent was reactivated. Moves that have begun continue.');
}

/** @type {(agent: Agent, effects: Effect[]) => Promise<void>} */
async function requestMoves(agent, effects) {
  for (const { server, job } of effects) {
    const path = `job-actions/${server}/${encodeURIComponent(job)}/migrate`;
    await send(path, { method: 'POST', body: JSON.stringify({ agents: [agent.id] }) }).catch((error) => {
      throw new Error(`The agent is deactivated but not drained, because ${job} cannot be moved: ${error.message}`);
    });
  }
}

/**
 * Runs an action while no other client can check and begin a drain.
 * @type {(action: () => Promise<void>, report: (text: string) => void) => Promise<void>}
 */
async function withDrainLock(action, report) {
  /** @type {() => Promise<?number>} */
  const acquire = async () => (await (await send('drain-lock', { method: 'POST' })).json()).token;
  let token = await acquire();
  while (token === null) {
    report('Waiting for another drain to finish its checks, which takes at most a minute.');
    await new Promise((resolve) => { setTimeout(resolve, 200); });
    token = await acquire();
  }
  try {
    await action();
  } finally {
    // The lock expires if this fails.
    await send(`drain-lock?release=${token}`, { method: 'POST' }).catch(() => {});
  }
}
