// The master's HTTP API, and when to ask it again.

import { ROOT, withToken } from './session.js';

/** How long a request may take before the page says that its data is outdated. It keeps waiting. */
const PATIENCE = 10000;

/** What went wrong with a request, in a sentence. */
export class ApiError extends Error {
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

const MEANINGS = {
  401: 'Authentication failed. Check your username and password.',
  403: 'Permission denied.',
  404: 'Not found. It may have been removed.',
  502: 'The upstream server is unreachable.',
  503: 'The master is not ready.',
  504: 'The upstream server timed out.',
};

export async function send(path, options = {}, server = 'master') {
  let response;
  try {
    response = await fetch(ROOT + path, await withToken({ credentials: 'same-origin', redirect: 'manual', ...options }));
  } catch (error) {
    if (error.name === 'AbortError') throw error;
    throw new ApiError(`The ${server} is not responding. It may have stopped, or the network may be down.`, 0);
  }
  if (response.type === 'opaqueredirect') throw new ApiError(`This ${server} is not the leader.`, 307);
  if (!response.ok) {
    const text = (await response.text().catch(() => '')).trim().slice(0, 2000);
    const meaning = MEANINGS[response.status] ?? `The ${server} returned status ${response.status}.`;
    throw new ApiError(text || meaning, response.status);
  }
  return response;
}

function query(parameters) {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== null);
  return given.length ? `?${new URLSearchParams(given)}` : '';
}

/** The JSON that a path answers. */
export async function get(path, parameters = {}, signal) {
  return (await send(path + query(parameters), { signal })).json();
}

/** The address of a path, for links. */
export function address(path, parameters = {}) {
  return ROOT + path + query(parameters);
}

async function post(path, call, signal) {
  const headers = { 'Content-Type': 'application/json', Accept: 'application/json' };
  const response = await send(path, { method: 'POST', headers, body: JSON.stringify(call), signal });
  const text = await response.text();
  return text ? JSON.parse(text) : {};
}

/** A call of Mesos' v1 API: what stands in its answer. */
export async function call(type, content = {}, signal) {
  const name = type.toLowerCase();
  return (await post('api/v1', { type, [name]: content }, signal))[name] ?? {};
}

/** A call of what this master has beyond that. */
export async function extra(type, content = {}, signal) {
  const name = type.toLowerCase();
  return (await post('api/ext/v1', { type, [name]: content }, signal))[name] ?? {};
}

/** What an agent answers, through the master. */
export function agentPath(agent, path) {
  return `agents/${encodeURIComponent(agent)}/${path}`;
}

/** All metrics of the master by name. */
export async function metrics(signal) {
  const { metrics = [] } = await call('GET_METRICS', {}, signal);
  return new Map(metrics.map(({ name, value }) => [name, value]));
}

/**
 * Asks now and then until the signal: `every` milliseconds after each answer, later where answers take long, and
 * not at all while nobody looks. `take` gets what came, `fail` what was in the way.
 */
export function poll(every, ask, take, fail, signal) {
  let timer;
  let asking = false;
  let updatedAt = 0;
  const report = (error) => fail(Object.assign(error, { updatedAt }));
  const round = async () => {
    clearTimeout(timer);
    if (asking || signal.aborted) return;
    asking = true;
    const begun = performance.now();
    const slow = setTimeout(() => signal.aborted || report(new ApiError(`There has been no response for ${PATIENCE / 1000} seconds.`, 0)), PATIENCE);
    try {
      const told = await ask(signal);
      updatedAt = Date.now() / 1000;
      if (!signal.aborted) take(told);
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof ApiError)) console.error(error);
      report(error);
    } finally {
      clearTimeout(slow);
      asking = false;
    }
    if (!document.hidden) timer = setTimeout(round, every + Math.min(5 * (performance.now() - begun), PATIENCE));
  };
  const look = () => document.hidden || round();
  document.addEventListener('visibilitychange', look, { signal });
  signal.addEventListener('abort', () => clearTimeout(timer));
  round();
  return round;
}

/** The events of the operator API, one after the other. The first one holds the whole cluster and is left out. */
export async function* events(signal) {
  const headers = { 'Content-Type': 'application/json', Accept: 'application/json' };
  const response = await send('api/v1', { method: 'POST', headers, body: '{"type":"SUBSCRIBE"}', signal });
  const reader = response.body.getReader();
  const decoder = new TextDecoder();
  let buffer = new Uint8Array(0);
  let skip = -1; // How much is left of the first record; -1 until its length is known.
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    if (skip > 0) {
      if (value.length <= skip) {
        skip -= value.length;
        continue;
      }
      buffer = value.slice(skip);
      skip = 0;
    } else {
      const joined = new Uint8Array(buffer.length + value.length);
      joined.set(buffer);
      joined.set(value, buffer.length);
      buffer = joined;
    }
    for (;;) {
      const end = buffer.indexOf(10);
      if (end < 0) break;
      const length = Number(decoder.decode(buffer.subarray(0, end)));
      if (skip < 0) {
        const rest = buffer.subarray(end + 1);
        skip = Math.max(0, length - rest.length);
        buffer = skip > 0 ? new Uint8Array(0) : rest.slice(length);
        yield { type: 'SUBSCRIBED', bytes: length };
        if (skip > 0) break;
        continue;
      }
      if (buffer.length < end + 1 + length) break;
      const record = buffer.subarray(end + 1, end + 1 + length);
      buffer = buffer.slice(end + 1 + length);
      yield JSON.parse(decoder.decode(record));
    }
  }
}
