// The roles: what each has of the cluster, what it is guaranteed, and what it is limited to.

import { call, extra, poll } from '../api.js';
import { meter } from '../chart.js';
import { h, show } from '../dom.js';
import { amount, count, named, percent, sums } from '../format.js';
import { heading, link, problem } from '../parts.js';
import { pulse } from '../pulse.js';
import { filter, matches, Table } from '../table.js';

export default function page(body, { signal }) {
  let all = [];
  let words = '';
  const note = h('span', { class: 'dim' });
  const trouble = h('div');
  const share = (role) => pulse.get(`allocator/mesos/roles/${role.name}/shares/dominant`);
  const table = new Table([
    { name: 'name', title: 'Role', wide: true, by: (role) => role.name, cell: (role) => h('a', { href: link.role(role.name) }, role.name) },
    { name: 'share', title: 'Share', by: share, cell: (role) => h('span', { class: 'used' }, meter(share(role), 1, { label: 'Dominant share', text: percent(share(role)) }), h('small', {}, percent(share(role)))) },
    { name: 'weight', title: 'Weight', end: true, low: 1, by: (role) => role.weight, cell: (role) => count(role.weight) },
    { name: 'cpus', title: 'CPUs alloc.', end: true, by: (role) => sums(role.resources).cpus ?? 0, cell: (role) => count(sums(role.resources).cpus) },
    { name: 'mem', title: 'Memory alloc.', end: true, low: 1, by: (role) => sums(role.resources).mem ?? 0, cell: (role) => amount('mem', sums(role.resources).mem) },
    { name: 'guarantee', title: 'Guarantee', low: 1, cell: (role) => amounts(role.quota?.guarantees) },
    { name: 'limit', title: 'Limit', low: 2, cell: (role) => amounts(limitsOf(role.quota)) },
    { name: 'frameworks', title: 'Frameworks', end: true, low: 1, by: (role) => role.frameworks?.length ?? 0, cell: (role) => count(role.frameworks?.length) },
  ], { label: 'Roles', key: (role) => role.name, link: (role) => link.role(role.name), order: ['share', -1], empty: () => (all.length > 0 ? 'No matching roles.' : 'No roles. A role appears when it has a framework, a weight or a quota.') }, signal);
  const draw = () => {
    show(note, count(all.length));
    table.set(all.filter((role) => matches(words, role.name)));
  };
  show(body, heading('Roles', { note }), h('div', { class: 'bar' }, filter('Filter by name', '', (text) => { words = text; draw(); })), trouble, table.element);
  const asked = () => Promise.all([call('GET_ROLES', {}, signal), extra('GET_QUOTA', {}, signal)]);
  poll(4000, asked, ([{ roles = [] }, { quota_configs: quotas = [] }]) => {
    show(trouble);
    const byRole = new Map(quotas.map((quota) => [quota.role, quota]));
    all = roles.map((role) => ({ ...role, quota: byRole.get(role.name) }));
    draw();
  }, (error) => show(trouble, problem(error, 'Failed to load roles')), signal);
}

/** What a role may have at most: of a quota that Mesos itself has set, that is what it guarantees. */
const limitsOf = (quota) => (quota?.guarantee_is_limit ? quota.guarantees : quota?.limits);

/** Amounts of resources as text. */
export function amounts(all = []) {
  if (all.length === 0) return h('span', { class: 'dim' }, '–');
  return all.map(({ name, value }) => named(name, value)).join(', ');
}
