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
  }, (error) => show(body, heading(name, above), problem(error, 'How this role stands cannot be told')), signal);
}

function why(role) {
  const reasons = role.reasons ?? [];
  const title = reasons.length > 0 ? 'Why it gets nothing now' : 'Nothing keeps this role as a whole from getting offers';
  return h('section', { class: `card why ${reasons.length > 0 ? 'warn' : 'good'}` }, h('h2', {}, title),
    reasons.length > 0 ? h('ul', {}, reasons.map((reason) => h('li', {}, reason)))
      : h('p', {}, role.frameworks?.length > 0 ? 'What keeps single frameworks is below.' : 'But no framework is subscribed to it: there is nobody to offer anything to.'));
}

function standing(role) {
  return card('Standing', h('p', { class: 'big' }, percent(role.dominant_share), h('small', {}, 'of the cluster: its largest share of a resource')),
    meter(role.dominant_share, 1, { label: 'Share', text: percent(role.dominant_share) }),
    facts([
      ['Weight', count(role.weight)],
      ['Has', amounts(role.allocated)],
      ['Reserved for it', role.reserved && amounts(role.reserved)],
      ['Guaranteed', role.quota && amounts(role.quota.guarantee)],
      ['At most', role.quota?.limits && amounts(role.quota.limits)],
      ['Counts against the quota', role.quota && amounts(role.charged)],
      ['Left below the limits', role.room && amounts(role.room)],
      ['Free in the cluster', amounts(role.headroom_available)],
      ['Of that kept free for quotas', role.headroom_required && amounts(role.headroom_required)],
    ]));
}

function tree(role) {
  const row = (share, own) => h('li', { class: own && 'own' }, h('a', { href: link.role(share.role) }, share.role),
    h('span', { class: 'end' }, percent(share.dominant_share), share.weight !== 1 && h('small', { class: 'dim' }, ` weight ${count(share.weight)}`)),
    meter(share.dominant_share, 1, { label: `Share of ${share.role}`, text: percent(share.dominant_share) }));
  const above = role.above ?? [];
  return card('With the roles around it', h('ul', { class: 'usage' }, above.map((share) => row(share, share.role === role.role)), (role.below ?? []).map((share) => row(share))),
    role.below_count > (role.below?.length ?? 0) && h('p', { class: 'dim' }, `${count(role.below_count - role.below.length)} more roles are below it.`),
    h('p', { class: 'dim' }, 'Offers go first to the role whose share, divided by its weight, is the smallest among its neighbours.'));
}

const TONES = { ACTIVE: ['Active', 'good'], SUPPRESSED: ['Suppressed', 'wait', 'It has said that it wants no offers.'], INACTIVE: ['Inactive', 'warn', 'It is not connected.'], LEFT: ['Left', 'off', 'It has left the role, and still has something there.'] };

function frameworks(role) {
  const all = role.frameworks ?? [];
  if (all.length === 0) return null;
  return h('section', { class: 'card flush' }, h('h2', {}, 'Frameworks', h('small', { class: 'dim' }, 'those that wait longest first')),
    h('div', { class: 'scroll' }, h('table', { 'aria-label': 'Frameworks' },
      h('thead', {}, h('tr', {}, ['Framework', 'State', 'Has', 'Last offer', 'What keeps it from more'].map((title) => h('th', { scope: 'col' }, title)))),
      h('tbody', {}, all.map((framework) => h('tr', { class: 'tall', 'data-key': framework.id.value },
        h('td', {}, h('a', { href: link.framework(framework.id.value) }, framework.name || framework.id.value)),
        h('td', {}, badge(...(TONES[framework.state] ?? ['Unknown', 'off']))),
        h('td', {}, amounts(framework.allocated)),
        h('td', {}, framework.never_offered ? 'never' : `${duration(framework.since_last_offer_secs)} ago`),
        h('td', { class: 'text' }, framework.reasons?.length > 0 ? framework.reasons.join('. ') : h('span', { class: 'dim' }, 'nothing'))))))),
  role.framework_count > all.length && h('p', { class: 'dim pad' }, `${count(role.framework_count - all.length)} more frameworks are not shown.`));
}

function setWeight(role) {
  ask({
    title: `Weight of ${role.role}`, text: 'A role with the weight 2 gets twice the share of one with the weight 1.', action: 'Set', danger: false,
    fields: [{ label: 'Weight', name: 'weight', type: 'number', min: '0.01', step: 'any', required: true, value: role.weight }],
    run: async ({ weight }) => {
      await call('UPDATE_WEIGHTS', { weight_infos: [{ role: role.role, weight: Number(weight) }] });
      tell(`${role.role} has the weight ${weight}.`);
    },
  });
}

const QUOTED = [['cpus', 'CPUs'], ['mem', 'Memory in MiB'], ['disk', 'Disk in MiB'], ['gpus', 'GPUs']];

function setQuota(role) {
  const now = (all, name) => all?.find((one) => one.name === name)?.value;
  const field = (name, text, kind, title, all) => ({ label: `${text}, ${title}`, name: `${kind} ${name}`, type: 'number', min: '0', step: 'any', value: now(all, name) });
  ask({
    title: `Quota of ${role.role}`, action: 'Set', danger: false,
    text: 'What is guaranteed is kept free for the role. What is left empty is not guaranteed, or has no limit; without any the quota is removed.',
    columns: 2,
    fields: QUOTED.flatMap(([name, text]) => [field(name, text, 'guarantees', 'guaranteed', role.quota?.guarantee), field(name, text, 'limits', 'at most', role.quota?.limits)]),
    run: async (fields) => {
      const of = (kind) => QUOTED.filter(([name]) => fields[`${kind} ${name}`] !== '').map(([name]) => ({ name, value: Number(fields[`${kind} ${name}`]) }));
      await extra('UPDATE_QUOTA', { quota_configs: [{ role: role.role, guarantees: of('guarantees'), limits: of('limits') }] });
      tell(`The quota of ${role.role} is set.`);
    },
  });
}
