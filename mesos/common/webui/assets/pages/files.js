// The files of a sandbox.

import { address, agentPath, get, poll } from '../api.js';
import { h, show } from '../dom.js';
import { ago, bytes } from '../format.js';
import { heading, link, problem } from '../parts.js';
import { filter, matches, Table } from '../table.js';

export default function page(body, { arguments: [agent], query, signal }) {
  const path = (query.get('path') ?? '/slave/log').replace(/(.)\/+$/, '$1');
  const name = path.endsWith('/latest') ? 'Sandbox' : path.split('/').at(-1);
  const above = [['Agents', '#/agents'], [agent, link.agent(agent)], ...parents(agent, path)];
  const head = () => heading(name, { path: above, note: h('code', { class: 'dim wrap' }, path) });
  const trouble = h('div');
  let all = [];
  let words = '';
  const table = new Table([
    { name: 'name', title: 'Name', wide: true, by: (file) => (isDirectory(file) ? ' ' : '') + leaf(file), cell: (file) => h('a', { href: to(agent, file) }, leaf(file), isDirectory(file) && '/') },
    { name: 'size', title: 'Size', end: true, by: (file) => file.size, cell: (file) => (isDirectory(file) ? '' : bytes(file.size)) },
    { name: 'mode', title: 'Mode', low: 1, cell: (file) => h('code', {}, file.mode) },
    { name: 'owner', title: 'Owner', low: 1, by: (file) => file.uid, cell: (file) => `${file.uid}:${file.gid}` },
    { name: 'changed', title: 'Modified', end: true, by: (file) => file.mtime, cell: (file) => ago(file.mtime) },
    { name: 'download', title: '', end: true, cell: (file) => !isDirectory(file) && h('a', { href: address(agentPath(agent, 'files/download'), { path: file.path }), download: leaf(file), 'aria-label': `Download ${leaf(file)}` }, '↓') },
  ], { label: `Files in ${path}`, key: (file) => file.path, link: (file) => to(agent, file), empty: () => (words ? 'No matching files.' : 'This directory is empty.') }, signal);
  const draw = () => table.set(all.filter((file) => matches(words, leaf(file))));
  show(body, head(), h('div', { class: 'bar' }, filter('Filter by name', '', (text) => { words = text; draw(); })), trouble, table.element);
  poll(5000, () => get(agentPath(agent, 'files/browse'), { path }, signal), (files) => {
    show(trouble);
    table.element.hidden = false;
    all = files;
    draw();
  }, (error) => {
    const gone = error.status === 404 && !/agent/i.test(error.message);
    table.element.hidden = true;
    show(trouble, problem(gone ? { message: 'Directory not found. Sandboxes are garbage collected after their executor terminates, sooner when disk space is low.' } : error, 'Failed to read the directory'));
  }, signal);
}

const leaf = (file) => file.path.split('/').at(-1);
const isDirectory = (file) => file.mode.startsWith('d');

function to(agent, file) {
  const query = `?path=${encodeURIComponent(file.path)}`;
  return `#/agents/${encodeURIComponent(agent)}/${isDirectory(file) ? 'files' : 'log'}${query}`;
}

/** The directories above, down from the first one that can be looked into. */
function parents(agent, path) {
  const names = path.split('/');
  // Below `/framework/F/executor/E/latest`, or below where the run of an executor is on the disk.
  const root = names.findIndex((name, index) => name === 'latest' || names[index - 1] === 'runs');
  if (root < 0) return [];
  return names.slice(root, -1).map((name, index) => [index === 0 ? 'sandbox' : name, link.files(agent, names.slice(0, root + index + 1).join('/'))]);
}
