// One role: how it stands, and why it gets no offers.

import { call, extra, get, poll } from '../api.js';
import { meter } from '../chart.js';
import { h, show } from '../dom.js';
import { badge, count, duration, percent } from '../format.js';
import { ask, card, facts, heading, link, loading, problem, tell } from '../parts.js';
import { amounts } from './roles.js';

export default function page(body, { arguments: [name], signal }) {
  const above = { path: [['Roles', '#/roles']] };
  show(body, heading(name, above), loading());
  poll(2500, () => get('roles/explain', { role: name }, signal), (role) => {
    show(body, heading(name, { ...above, actions: [
      h('button', { type: 'button', onclick: () => setWeight(role) }, 'Weight…'),
      h('button', { type: 'button', onclick: () => setQuota(role) }, 'Quota…'),
    ] }), why(role), h('div', { class: 'cards two' }, standing(role), tree(role)), frameworks(role));
  }, (error) => show(body, heading(name, above), problem(error, 'Failed to load the role')), signal);
}

function why(role) {
  const reasons = role.reasons ?? [];
  const title = reasons.length > 0 ? 'Why this role is not receiving offers' : 'This role is eligible for offers';
  return h('section', { class: `card why ${reasons.length > 0 ? 'warn' : 'good'}` }, h('h2', {}, title),
    reasons.length > 0 ? h('ul', {}, reasons.map((reason) => h('li', {}, reason)))
      : h('p', {}, role.frameworks?.length > 0 ? 'See the table below for restrictions on individual frameworks.' : 'No frameworks are subscribed to this role, so no offers are sent.'));
}

function standing(role) {
  return card('Allocation', h('p', { class: 'big' }, percent(role.dominant_share), h('small', {}, 'dominant share of the cluster')),
    meter(role.dominant_share, 1, { label: 'Dominant share', text: percent(role.dominant_share) }),
    facts([
      ['Weight', count(role.weight)],
      ['Allocated', amounts(role.allocated)],
      ['Reserved', role.reserved && amounts(role.reserved)],
      ['Quota guarantee', role.quota && amounts(role.quota.guarantee)],
      ['Quota limit', role.quota?.limits && amounts(role.quota.limits)],
      ['Charged to quota', role.quota && amounts(role.charged)],
      ['Remaining under limit', role.room && amounts(role.room)],
      ['Available headroom', amounts(role.headroom_available)],
      ['Headroom held for quotas', role.headroom_required && amounts(role.headroom_required)],
    ]));
}

function tree(role) {
  const row = (share, own) => h('li', { class: own && 'own' }, h('a', { href: link.role(share.role) }, share.role),
    h('span', { class: 'end' }, percent(share.dominant_share), share.weight !== 1 && h('small', { class: 'dim' }, ` weight ${count(share.weight)}`)),
    meter(share.dominant_share, 1, { label: `Dominant share of ${share.role}`, text: percent(share.dominant_share) }));
  const above = role.above ?? [];
  return card('Role hierarchy', h('ul', { class: 'usage' }, above.map((share) => row(share, share.role === role.role)), (role.below ?? []).map((share) => row(share))),
    role.below_count > (role.below?.length ?? 0) && h('p', { class: 'dim' }, `${count(role.below_count - role.below.length)} more child roles are not shown.`),
    h('p', { class: 'dim' }, 'Among sibling roles, the one with the lowest dominant share divided by weight receives offers first.'));
}

const TONES = { ACTIVE: ['Active', 'good'], SUPPRESSED: ['Suppressed', 'wait', 'The framework has suppressed offers.'], INACTIVE: ['Inactive', 'warn', 'The framework is disconnected.'], LEFT: ['Unsubscribed', 'off', 'The framework left this role but still has resources allocated to it.'] };

function frameworks(role) {
  const all = role.frameworks ?? [];
  if (all.length === 0) return null;
  return h('section', { class: 'card flush' }, h('h2', {}, 'Frameworks', h('small', { class: 'dim' }, 'longest wait first')),
    h('div', { class: 'scroll' }, h('table', { 'aria-label': 'Frameworks' },
      h('thead', {}, h('tr', {}, ['Framework', 'State', 'Allocated', 'Last offer', 'Blocked by'].map((title) => h('th', { scope: 'col' }, title)))),
      h('tbody', {}, all.map((framework) => h('tr', { class: 'tall', 'data-key': framework.id.value },
        h('td', {}, h('a', { href: link.framework(framework.id.value) }, framework.name || framework.id.value)),
        h('td', {}, badge(...(TONES[framework.state] ?? ['Unknown', 'off']))),
        h('td', {}, amounts(framework.allocated)),
        h('td', {}, framework.never_offered ? 'never' : `${duration(framework.since_last_offer_secs)} ago`),
        h('td', { class: 'text' }, framework.reasons?.length > 0 ? framework.reasons.join('. ') : h('span', { class: 'dim' }, 'none'))))))),
  role.framework_count > all.length && h('p', { class: 'dim pad' }, `${count(role.framework_count - all.length)} more frameworks are not shown.`));
}

function setWeight(role) {
  ask({
    title: `Set weight for ${role.role}`, text: 'A role with weight 2 receives twice the share of a role with weight 1.', action: 'Save', danger: false,
    fields: [{ label: 'Weight', name: 'weight', type: 'number', min: '0.01', step: 'any', required: true, value: role.weight }],
    run: async ({ weight }) => {
      await call('UPDATE_WEIGHTS', { weight_infos: [{ role: role.role, weight: Number(weight) }] });
      tell(`Weight of ${role.role} set to ${weight}.`);
    },
  });
}

const QUOTED = [['cpus', 'CPUs'], ['mem', 'Memory (MiB)'], ['disk', 'Disk (MiB)'], ['gpus', 'GPUs']];

function setQuota(role) {
  const now = (all, name) => all?.find((one) => one.name === name)?.value;
  const field = (name, text, kind, title, all) => ({ label: `${text} ${title}`, name: `${kind} ${name}`, type: 'number', min: '0', step: 'any', value: now(all, name) });
  ask({
    title: `Set quota for ${role.role}`, action: 'Save', danger: false,
    text: 'Guaranteed resources are held for this role. An empty field means no guarantee or no limit. Clear all fields to remove the quota.',
    columns: 2,
    fields: QUOTED.flatMap(([name, text]) => [field(name, text, 'guarantees', 'guarantee', role.quota?.guarantee), field(name, text, 'limits', 'limit', role.quota?.limits)]),
    run: async (fields) => {
      const of = (kind) => QUOTED.filter(([name]) => fields[`${kind} ${name}`] !== '').map(([name]) => ({ name, value: Number(fields[`${kind} ${name}`]) }));
      await extra('UPDATE_QUOTA', { quota_configs: [{ role: role.role, guarantees: of('guarantees'), limits: of('limits') }] });
      tell(`Quota updated for ${role.role}.`);
    },
  });
}
