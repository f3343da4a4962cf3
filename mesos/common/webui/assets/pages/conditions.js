// What agents report about their health.

import { get } from '../api.js';
import { badge } from '../format.js';

/**
 * @typedef {{kind?: string, subject?: string, message?: string, since?: {nanoseconds: number}, prevents_launches?: boolean}} Condition
 * @typedef {{agent_id: {value: string}, hostname: string, conditions: Condition[]}} Affected
 */

/** @type {(signal: AbortSignal) => Promise<Affected[]>} */
export async function affectedAgents(signal) {
  return (await get('agent-conditions', {}, signal)).agents ?? [];
}

/**
 * Adds the field `conditions` to agents.
 * @type {<T extends {id: string}>(agents: T[], affected: Affected[]) => (T & {conditions: Condition[]})[]}
 */
export function withConditions(agents, affected) {
  const byId = new Map(affected.map((it) => [it.agent_id.value, it.conditions]));
  return agents.map((agent) => ({ ...agent, conditions: byId.get(agent.id) ?? [] }));
}

/** @type {(condition: Condition) => string} */
export const kindOf = ({ kind = 'UNKNOWN' }) => kind.toLowerCase().replaceAll('_', ' ');

/**
 * The same words as in `mesos problems`.
 * @type {(condition: Condition) => string}
 */
export function describe(condition) {
  const { subject, message, prevents_launches: prevents } = condition;
  return `${prevents ? 'It gets no new tasks: ' : ''}${kindOf(condition)}${subject ? ` (${subject})` : ''}${message ? `: ${message}` : ''}`;
}

/** @type {(condition: Condition) => Element} */
export const severity = (condition) => (condition.prevents_launches ? badge('unhealthy', 'bad', undefined) : badge('warning', 'warn', undefined));
