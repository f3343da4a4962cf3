// What is offered now, and has not been answered.

import { extra, poll } from '../api.js';
import { h, show } from '../dom.js';
import { amount, count, RESOURCES, shortId, sums } from '../format.js';
import { heading, link, nameOf, notice, problem } from '../parts.js';
import { filter, matches, Table } from '../table.js';

/** More than this is not to be looked through by eye. */
const SHOWN_MAX = 5000;

export default function page(body, { query, signal }) {
  const framework = query.get('framework');
  let all = [];
  let frameworkName = nameOf();
  let words = '';
  const note = h('span', { class: 'dim' });
  const trouble = h('div');
  const table = new Table([
    { name: 'framework', title: 'Framework', wide: true, by: (offer) => frameworkName(offer.framework_id.value), cell: (offer) => h('a', { href: link.framework(offer.framework_id.value), title: offer.framework_id.value }, frameworkName(offer.framework_id.value)) },
    { name: 'role', title: 'Role', by: (offer) => offer.allocation_info?.role ?? '', cell: (offer) => h('a', { class: 'label', href: link.role(offer.allocation_info?.role ?? '*') }, offer.allocation_info?.role ?? '*') },
    { name: 'agent', title: 'Agent', by: (offer) => offer.hostname, cell: (offer) => h('a', { href: link.agent(offer.agent_id.value), title: offer.agent_id.value }, offer.hostname) },
    ...['cpus', 'mem', 'disk'].map((name) => ({ name, title: RESOURCES[name], end: true, low: name === 'disk' ? 1 : undefined, by: (offer) => sums(offer.resources)[name] ?? 0, cell: (offer) => amount(name, sums(offer.resources)[name]) })),
    { name: 'id', title: 'Offer', low: 2, by: (offer) => offer.id.value, cell: (offer) => h('code', { title: offer.id.value }, shortId(offer.id.value)) },
  ], { label: 'Offers', key: (offer) => offer.id.value, empty: () => (all.length > 0 ? 'No matching offers.' : 'No outstanding offers. Frameworks usually respond to offers immediately. Open a role to see why it is not receiving offers.') }, signal);
  const draw = () => table.set(all.filter((offer) => matches(words, offer.framework_id.value, frameworkName(offer.framework_id.value), offer.hostname, offer.agent_id.value, offer.allocation_info?.role ?? '')));
  show(body, heading('Offers', { note }), notice('Offered resources are held for a framework until it responds. Other frameworks cannot use them in the meantime.'),
    h('div', { class: 'bar' }, filter('Filter by framework, role or host', '', (text) => { words = text; draw(); })), trouble, table.element);
  poll(2000, () => extra('LIST_OFFERS', { limit: SHOWN_MAX, framework_id: framework ? { value: framework } : undefined }, signal), ({ total, offers = [], frameworks }) => {
    show(trouble);
    frameworkName = nameOf(frameworks);
    all = offers;
    show(note, `${count(total)} outstanding`, total > SHOWN_MAX && `, showing the first ${count(SHOWN_MAX)}`);
    draw();
  }, (error) => show(trouble, problem(error, 'Failed to load offers')), signal);
}
