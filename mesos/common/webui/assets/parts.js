// What several pages are put together from.

import { h, show } from './dom.js';
import { meter } from './chart.js';
import { amount, exact, RESOURCES, shortId } from './format.js';

/** The beginning of a page: where it is, what it shows, and what can be done there. */
export function heading(title, { path = [], note, actions } = {}) {
  return h('header', { class: 'heading' },
    path.length > 0 && h('nav', { class: 'path', 'aria-label': 'Breadcrumb' }, path.map(([text, href]) => [h('a', { href }, text), h('span', { 'aria-hidden': 'true' }, ' / ')])),
    h('div', { class: 'row' }, h('h1', { tabindex: -1 }, title), note, actions && h('div', { class: 'actions' }, actions)));
}

export function card(title, ...content) {
  return h('section', { class: 'card' }, title && h('h2', {}, title), content);
}

/** Names and values; what has no value is left out. */
export function facts(all) {
  const known = all.filter(([, value]) => value !== undefined && value !== null && value !== '' && value !== false);
  return h('dl', { class: 'facts' }, known.map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value))));
}

export function problem(error, what = 'Failed to load data') {
  return h('div', { class: 'problem', role: 'alert' }, h('strong', {}, what), h('p', {}, error.message),
    error.updatedAt > 0 && h('p', {}, `Any data from this source is outdated: it is from ${exact(error.updatedAt).slice(0, -4)}.`));
}

export function notice(...content) {
  return h('p', { class: 'notice' }, content);
}

export const loading = () => h('p', { class: 'loading', role: 'status' }, 'Loading…');

export const link = {
  agent: (id) => `#/agents/${encodeURIComponent(id)}`,
  framework: (id) => `#/frameworks/${encodeURIComponent(id)}`,
  role: (name) => `#/roles/${encodeURIComponent(name)}`,
  task: (framework, task) => `#/tasks/${encodeURIComponent(framework)}/${encodeURIComponent(task)}`,
  files: (agent, path) => `#/agents/${encodeURIComponent(agent)}/files?path=${encodeURIComponent(path)}`,
};

/** A list of {id, name}, to look names up by their ids. */
export const nameOf = (all = []) => {
  const names = new Map(all.map(({ id: key, name }) => [key, name]));
  return (key) => names.get(key) || shortId(key);
};

/** An id as a whole, to be copied. */
export const id = (text) => h('code', {}, text);

/** How much of each resource is in use. */
export function usage(used = {}, total = {}, offered = {}) {
  const names = Object.keys(RESOURCES).filter((name) => total[name] > 0 || used[name] > 0);
  return h('ul', { class: 'usage' }, names.map((name) => {
    const text = `${amount(name, used[name] ?? 0)} of ${amount(name, total[name] ?? 0)}`;
    return h('li', {}, h('span', {}, RESOURCES[name]), h('span', { class: 'end' }, text),
      meter(used[name] ?? 0, total[name] ?? 0, { label: RESOURCES[name], more: offered[name] ?? 0, text }));
  }));
}

/** Asks before something happens that cannot be taken back, and shows why it failed if it does. */
export function ask({ title, text, action, danger = true, fields = [], columns = 1, run }) {
  const note = h('div');
  const submit = h('button', { type: 'submit', class: danger ? 'danger' : 'primary' }, action);
  const form = h('form', { method: 'dialog', onsubmit: async (event) => {
    event.preventDefault();
    submit.disabled = true;
    try {
      await run(Object.fromEntries(new FormData(form)));
      dialog.close();
    } catch (error) {
      show(note, problem(error, 'Request failed'));
    }
    submit.disabled = false;
  } },
  h('h2', {}, title), text && h('p', {}, text),
  fields.length > 0 && h('div', { class: columns === 2 ? 'fields two' : 'fields' }, fields.map(({ label, hint, ...props }) => h('label', {}, label, h('input', props), hint && h('small', {}, hint)))),
  note,
  h('div', { class: 'actions' }, h('button', { type: 'button', onclick: () => dialog.close() }, 'Cancel'), submit));
  const dialog = h('dialog', { onclose: () => dialog.remove(), 'aria-label': title }, form);
  document.body.append(dialog);
  dialog.showModal();
}

export function tell(text) {
  const note = h('p', {}, text);
  document.getElementById('notes').append(note);
  setTimeout(() => note.remove(), 6000);
}
