// One framework: what it says of itself, what it has, and its tasks.

import { call, poll } from '../api.js';
import { h, safeUrl, show } from '../dom.js';
import { ago, count, duration, named, nanoseconds, sums } from '../format.js';
import { ask, card, facts, heading, id, link, loading, problem, tell } from '../parts.js';
import { frameworkState, rolesOf } from './frameworks.js';
import { taskList } from './tasks.js';

export default function page(body, { arguments: [frameworkId], signal }) {
  const above = { path: [['Frameworks', '#/frameworks']] };
  const top = h('div', {}, heading(frameworkId, above), loading());
  const tasks = taskList({ only: { framework_id: { value: frameworkId } } }, signal);
  show(body, top, h('h2', { class: 'between' }, 'Tasks ', tasks.note), tasks.bar, tasks.element);
  poll(4000, () => call('GET_FRAMEWORKS', {}, signal), ({ frameworks = [], completed_frameworks: completed = [] }) => {
    const is = (it) => it.framework_info.id.value === frameworkId;
    const over = completed.find(is);
    const found = frameworks.find(is) ?? (over && { ...over, over: true });
    if (!found) {
      show(top, heading(frameworkId, above), h('div', { class: 'problem' }, h('strong', {}, 'Framework not found'),
        h('p', {}, 'The master retains only the most recently completed frameworks, up to ', h('code', {}, '--max_completed_frameworks'), '.')));
      return;
    }
    show(top, heading(found.framework_info.name || frameworkId, { ...above, note: frameworkState(found), actions: !found.over && teardown(found) }), details(found));
  }, (error) => show(top, heading(frameworkId, above), problem(error)), signal);
}

function details(framework) {
  const info = framework.framework_info;
  const [used, offered] = [sums(framework.allocated_resources), sums(framework.offered_resources)];
  const has = (all) => Object.entries(all).map(([name, value]) => named(name, value)).join(', ') || 'none';
  return h('div', { class: 'cards two' },
    card('Resources and status', facts([
      ['Allocated', has(used)],
      ['Offered', framework.offered_resources?.length > 0 ? h('a', { href: `#/offers?framework=${encodeURIComponent(info.id.value)}` }, has(offered)) : 'none'],
      ['Roles', rolesOf(info).map((role) => h('span', { class: 'row' }, h('a', { href: link.role(role) }, role), h('a', { class: 'dim', href: link.role(role) }, 'offer diagnostics')))],
      ['Registered', ago(nanoseconds(framework.registered_time))],
      ['Resubscribed', framework.reregistered_time?.nanoseconds !== framework.registered_time?.nanoseconds && ago(nanoseconds(framework.reregistered_time))],
      ['Completed', framework.over && ago(nanoseconds(framework.unregistered_time))],
    ])),
    card('Details', facts([
      ['Framework ID', id(info.id.value)],
      // It may lead anywhere; what is no address of the web is shown, and leads nowhere.
      ['Web UI', info.webui_url && (/^https?:/i.test(info.webui_url) && safeUrl(info.webui_url) ? h('a', { href: info.webui_url, rel: 'noreferrer noopener', target: '_blank' }, info.webui_url) : info.webui_url)],
      ['User', info.user],
      ['Principal', info.principal],
      ['Host', info.hostname],
      ['Failover timeout', info.failover_timeout ? duration(info.failover_timeout) : 'none (tasks are killed on disconnect)'],
      ['Checkpointing', info.checkpoint ? 'enabled (tasks survive agent restarts)' : 'disabled'],
      ['Capabilities', info.capabilities?.map(({ type }) => h('span', { class: 'label' }, type.toLowerCase().replaceAll('_', ' ')))],
      ['Labels', info.labels?.labels?.map(({ key, value }) => h('span', { class: 'label' }, key, value !== undefined && `=${value}`))],
    ])));
}

function teardown(framework) {
  const info = framework.framework_info;
  return h('button', { type: 'button', class: 'danger', onclick: () => ask({
    title: `Tear down ${info.name || info.id.value}?`,
    text: `All of its tasks will be killed, and it cannot resubscribe with the same ID. It has ${count(sums(framework.allocated_resources).cpus)} CPUs allocated.`,
    action: 'Tear down',
    run: async () => {
      await call('TEARDOWN', { framework_id: info.id });
      tell(`${info.name} was torn down.`);
    },
  }) }, 'Tear down…');
}
