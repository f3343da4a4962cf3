// The end of a file that grows.

import { address, agentPath, get, poll } from '../api.js';
import { h, show } from '../dom.js';
import { bytes } from '../format.js';
import { heading, link, problem } from '../parts.js';

/** How much is read at a time; the other end tells no more anyway. */
const PART = 64 * 1024;

/** How much is kept of what was read, in characters. */
const KEPT = 4 * 1024 * 1024;

export default function page(body, { arguments: [agent], query, signal }) {
  const path = query.get('path') ?? (agent ? '/slave/log' : '/master/log');
  const directory = path.slice(0, path.lastIndexOf('/')) || '/';
  const above = agent
    ? [['Agents', '#/agents'], [agent, link.agent(agent)], ...(directory === '/slave' || directory === '/' ? [] : [[directory.split('/').at(-1), link.files(agent, directory)]])]
    : [['Master', '#/master']];
  show(body, heading(path.split('/').at(-1), { path: above, note: h('code', { class: 'dim wrap' }, path) }),
    h('section', { class: 'card flush' }, tail({ agent, path, tall: true }, signal)));
}

const WHY = {
  404: 'File not found. Sandboxes are garbage collected after their executor terminates, sooner when disk space is low.',
  403: 'You do not have permission to read this file.',
};

/** How many bytes a text was. What was none is told with a mark in the place of bytes that are lost. */
const length = (text) => new TextEncoder().encode(text).length;

/** Shows the end of a file, what is added to it, and what was before when one asks for it. */
export function tail({ agent, path, tall }, signal) {
  const base = (what) => (agent ? agentPath(agent, `files/${what}`) : `files/${what}`);
  const text = h('pre', { class: tall ? 'log tall' : 'log', tabindex: 0, role: 'log', 'aria-label': path, 'aria-live': 'off' });
  const note = h('span', { class: 'dim' });
  const trouble = h('div');
  let codes = true;
  let follow = true;
  let from = null; // The first byte that is shown,
  let to = null; // and the one after the last.
  let all = '';

  const read = (offset, bytesMax) => get(base('read'), { path, offset, length: bytesMax }, signal);
  const draw = () => {
    // Colours are no use here, and without them the text is easier to read.
    const plain = codes ? all.replace(/\u001b\[[0-9;]*m/g, '') : all;
    const top = text.scrollTop;
    text.replaceChildren(document.createTextNode(''));
    show(text, plain || h('span', { class: 'dim' }, 'This file is empty.'));
    text.scrollTop = follow ? text.scrollHeight : top;
    show(note, `${bytes(to ?? 0)}${from > 0 ? `, showing from ${bytes(from)}` : ''}`);
    earlier.hidden = !(from > 0);
  };
  const ask = async () => {
    const { offset: size } = await read(-1);
    // It was begun anew, or it is the first look.
    if (to === null || size < to) [from, to, all] = [Math.max(0, size - PART), Math.max(0, size - PART), ''];
    let added = '';
    while (to < size) {
      const { data } = await read(to, PART);
      if (!data) break;
      added += data;
      to += data.includes('\ufffd') ? Math.min(PART, size - to) : length(data);
      if (added.length > KEPT) break;
    }
    return added;
  };
  const take = (added) => {
    show(trouble);
    text.hidden = false;
    if (!added && all) return;
    all += added;
    if (all.length > KEPT) {
      const cut = all.length - KEPT / 2;
      from += length(all.slice(0, cut));
      all = all.slice(cut);
    }
    draw();
  };
  const fail = (error) => {
    text.hidden = !all;
    show(trouble, problem({ message: error.status === 404 && /No agent/.test(error.message) ? `${error.message}: its files are unavailable.` : WHY[error.status] ?? error.message }, 'Failed to read the file'));
  };
  poll(1000, ask, take, fail, signal);

  const more = async () => {
    const begin = Math.max(0, from - PART);
    try {
      const { data } = await read(begin, from - begin);
      const below = text.scrollHeight - text.scrollTop;
      follow = false;
      from = begin;
      all = data + all;
      draw();
      text.scrollTop = text.scrollHeight - below;
    } catch (error) {
      fail(error);
    }
  };
  const earlier = h('button', { type: 'button', onclick: more, hidden: true }, 'Load earlier output');
  const toggle = (name, title, is, flip) => {
    const button = h('button', { type: 'button', title, 'aria-pressed': String(is()), onclick: () => {
      flip();
      button.setAttribute('aria-pressed', String(is()));
      draw();
    } }, name);
    return button;
  };
  const following = toggle('Follow', 'Scroll to new output automatically', () => follow, () => { follow = !follow; });
  text.addEventListener('scroll', () => {
    const end = text.scrollHeight - text.scrollTop - text.clientHeight < 30;
    if (end !== follow) {
      follow = end;
      following.setAttribute('aria-pressed', String(follow));
    }
  }, { passive: true });
  return h('div', { 'data-own': 'log' },
    h('div', { class: 'bar inner' }, following, toggle('Hide color codes', 'Strip ANSI color escape sequences', () => codes, () => { codes = !codes; }), earlier, h('span', { class: 'grow' }), note,
      h('a', { href: address(base('download'), { path }), download: path.split('/').at(-1) }, 'Download')),
    trouble, text);
}
