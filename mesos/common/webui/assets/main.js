// The frame around the pages: which one is shown, the way to the others, and how the master is.

import { address } from './api.js';
import { h, show } from './dom.js';
import { count, exact } from './format.js';
import { logOut, requireLogin } from './login.js';
import { heading, problem } from './parts.js';
import { pulse } from './pulse.js';
import { hasSession } from './session.js';

const PAGES = [
  [/^\/$/, () => import('./pages/overview.js')],
  [/^\/agents$/, () => import('./pages/agents.js')],
  [/^\/agents\/([^/]+)$/, () => import('./pages/agent.js')],
  [/^\/agents\/([^/]+)\/files$/, () => import('./pages/files.js')],
  [/^\/agents\/([^/]+)\/log$/, () => import('./pages/log.js')],
  [/^\/frameworks$/, () => import('./pages/frameworks.js')],
  [/^\/frameworks\/([^/]+)$/, () => import('./pages/framework.js')],
  [/^\/jobs$/, () => import('./pages/jobs.js')],
  [/^\/jobs\/([^/]+)$/, () => import('./pages/job.js')],
  [/^\/tasks$/, () => import('./pages/tasks.js')],
  [/^\/tasks\/([^/]+)\/([^/]+)$/, () => import('./pages/task.js')],
  [/^\/roles$/, () => import('./pages/roles.js')],
  [/^\/roles\/([^/]+)$/, () => import('./pages/role.js')],
  [/^\/offers$/, () => import('./pages/offers.js')],
  [/^\/storage$/, () => import('./pages/storage.js')],
  [/^\/maintenance$/, () => import('./pages/maintenance.js')],
  [/^\/events$/, () => import('./pages/events.js')],
  [/^\/master$/, () => import('./pages/master.js')],
  [/^\/master\/log$/, () => import('./pages/log.js')],
];

// Path, name, key after `g`, and what is counted there.
const MENU = [
  ['/', 'Overview', 'o'],
  ['/jobs', 'Jobs', 'j'],
  ['/tasks', 'Tasks', 't', ['master/tasks_running']],
  ['/agents', 'Agents', 'a', ['master/slaves_connected', 'master/slaves_disconnected']],
  ['/frameworks', 'Frameworks', 'f', ['master/frameworks_connected', 'master/frameworks_disconnected']],
  ['/roles', 'Roles', 'r'],
  ['/offers', 'Offers', 'p', ['master/outstanding_offers']],
  ['/storage', 'Storage', 'v'],
  ['/maintenance', 'Maintenance', 'm'],
  ['/events', 'Events', 'e'],
  ['/master', 'Master', 's'],
];

const main = document.getElementById('main');
let leaving = new AbortController();

/** The path after the `#`, and what follows its `?`. */
function place() {
  const [path, query = ''] = (location.hash.slice(1) || '/').split('?');
  return { path, query: new URLSearchParams(query) };
}

let shown = null;

async function go() {
  const { path, query } = place();
  if (!path.startsWith('/')) return; // Such as the link that skips the menu.
  leaving.abort();
  leaving = new AbortController();
  const { signal } = leaving;
  drawMenu();
  // On a phone the menu is longer than the window.
  document.querySelector('#nav [aria-current]')?.scrollIntoView({ inline: 'center', block: 'nearest' });
  const first = shown === null;
  shown = path;
  for (const [pattern, load] of PAGES) {
    const found = pattern.exec(path);
    if (!found) continue;
    const body = h('div', { class: 'page', 'data-path': path });
    try {
      const { default: page } = await load();
      if (signal.aborted) return;
      main.replaceChildren(body);
      scrollTo(0, 0);
      page(body, { arguments: found.slice(1).map(decodeURIComponent), query, signal, path });
    } catch (error) {
      if (signal.aborted) return;
      console.error(error);
      main.replaceChildren(body);
      show(body, heading('Page error'), problem(error, 'Failed to load the page'));
    }
    settle(first);
    return;
  }
  main.replaceChildren(h('div', { class: 'page' }, heading('Page not found'), h('p', {}, `The page ${path} does not exist. `, h('a', { href: '#/' }, 'Go to the overview'))));
  settle(first);
}

/** Names the window after the page, and puts readers of the screen at its beginning. */
function settle(first) {
  const title = main.querySelector('h1');
  document.title = `${title?.textContent ?? 'Mesos'} · Mesos`;
  if (!first) title?.focus({ preventScroll: true });
}

function drawMenu() {
  const { path } = place();
  const counted = ([, , , names]) => names && pulse.now.size > 0
    && h('span', { class: 'count' }, count(names.reduce((sum, name) => sum + pulse.get(name), 0)));
  show(document.getElementById('nav'), h('ul', {}, MENU.map((entry) => {
    const [to, name, key] = entry;
    const here = to === '/' ? path === '/' : path === to || path.startsWith(`${to}/`);
    return h('li', {}, h('a', { href: `#${to}`, 'aria-current': here && 'page', title: `Shortcut: g ${key}` }, name, counted(entry)));
  })));
}

const THEMES = { auto: ['System', '◐'], light: ['Light', '☀'], dark: ['Dark', '☾'] };

function theme(next) {
  let chosen = 'auto';
  try {
    if (next) localStorage.setItem('theme', next);
    chosen = localStorage.getItem('theme') ?? 'auto';
  } catch { /* Then it is as the system. */ }
  if (!(chosen in THEMES)) chosen = 'auto';
  if (next) chosen = next;
  document.documentElement.dataset.theme = chosen;
  return chosen;
}

function drawTop(chosen = theme()) {
  const leads = pulse.now.size === 0 || pulse.get('master/elected') === 1;
  const names = Object.keys(THEMES);
  const other = names[(names.indexOf(chosen) + 1) % names.length];
  const trouble = pulse.error && (pulse.error.status === 307
    ? ['This master is not the leader', h('a', { href: address('redirect') }, 'Go to the leader')]
    : [pulse.error.message, pulse.error.updatedAt > 0 && ` The data on this page is outdated: it is from ${exact(pulse.error.updatedAt).slice(0, -4)}.`, h('button', { type: 'button', onclick: () => pulse.look() }, 'Retry')]);
  const health = pulse.error ? ['bad', 'disconnected'] : pulse.now.size === 0 ? ['off', 'connecting'] : leads ? ['good', 'live'] : ['warn', 'not leader'];
  show(document.getElementById('top'),
    h('a', { class: 'brand', href: '#/' }, h('img', { src: address('static/icon.svg'), alt: '', width: 26, height: 26 }), h('span', {}, 'Mesos')),
    h('span', { class: 'grow' }),
    pulse.viewer?.principal && h('span', { class: 'principal' }, pulse.viewer.principal),
    hasSession() && h('button', { type: 'button', class: 'plain text', onclick: () => logOut() }, 'Log out'),
    h('span', { class: `health ${health[0]}` }, h('i', { 'aria-hidden': 'true' }), health[1]),
    h('button', { type: 'button', class: 'plain', title: `Theme: ${THEMES[chosen][0]}. Switch to ${THEMES[other][0].toLowerCase()}`, 'aria-label': `Theme: ${THEMES[chosen][0]}`, onclick: () => drawTop(theme(other)) }, THEMES[chosen][1]),
    h('button', { type: 'button', class: 'plain', title: 'Keyboard shortcuts (?)', 'aria-label': 'Keyboard shortcuts', onclick: help }, '?'),
    trouble && h('p', { class: 'trouble', role: 'alert' }, trouble));
}

function help() {
  const keys = [['/', 'Filter the list'], ['?', 'Show keyboard shortcuts'], ...MENU.map(([, name, key]) => [`g ${key}`, name])];
  const dialog = h('dialog', { 'aria-label': 'Keyboard shortcuts', onclose: () => dialog.remove(), onclick: (event) => event.target === dialog && dialog.close() },
    h('form', { method: 'dialog' }, h('h2', {}, 'Keyboard shortcuts'),
      h('dl', { class: 'keys' }, keys.map(([key, name]) => h('div', {}, h('dt', {}, key.split(' ').map((one) => h('kbd', {}, one))), h('dd', {}, name)))),
      h('div', { class: 'actions' }, h('button', { class: 'primary' }, 'Close'))));
  document.body.append(dialog);
  dialog.showModal();
}

let before = '';
addEventListener('keydown', (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.target.closest('input, textarea, select, dialog')) return;
  const last = before;
  before = event.key;
  if (last === 'g') {
    const entry = MENU.find(([, , key]) => key === event.key);
    if (entry) location.hash = entry[0];
    before = '';
  } else if (event.key === '/') {
    const field = main.querySelector('input[type=search]');
    if (!field) return;
    event.preventDefault();
    field.focus();
  } else if (event.key === '?') {
    help();
  }
});

drawTop();
await requireLogin(main);
addEventListener('hashchange', go);
go();
pulse.start();
pulse.addEventListener('beat', () => {
  if (pulse.error?.status === 401 && hasSession()) logOut('Your login has expired, or the master has rejected it.');
  main.classList.toggle('outdated', pulse.error?.updatedAt > 0);
  drawTop();
  drawMenu();
});
