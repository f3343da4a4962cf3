// The master itself: who it is, how it was started, and all that it counts.

import { address, call, get } from '../api.js';
import { h, show } from '../dom.js';
import { ago, count } from '../format.js';
import { ask, card, facts, heading, id, problem, tell } from '../parts.js';
import { pulse } from '../pulse.js';
import { filter, matches } from '../table.js';

export default function page(body, { signal }) {
  const who = h('div');
  const flags = h('div');
  const numbers = h('div');
  const head = h('div', {}, heading('Master'));
  pulse.whoIsLooking().then((viewer) => viewer.may_view_logs && show(head, heading('Master', { actions: [
    h('button', { type: 'button', onclick: logMore }, 'Log level…'),
    h('a', { class: 'button', href: '#/master/log' }, 'Log'),
  ] })));
  show(body, head, h('div', { class: 'cards two' }, who, flags), numbers);
  Promise.all([call('GET_MASTER', {}, signal), call('GET_VERSION', {}, signal), call('GET_LOGGING_LEVEL', {}, signal)]).then(([master, { version_info: version }, logging]) => {
    const info = master.master_info;
    show(who, card('Details', facts([
      ['Address', h('code', {}, info.pid)],
      ['Host', info.hostname],
      ['ID', id(info.id)],
      ['Region and zone', info.domain && `${info.domain.fault_domain?.region?.name}, ${info.domain.fault_domain?.zone?.name}`],
      ['Started', ago(master.start_time)],
      ['Elected', ago(master.elected_time)],
      ['Mesos API version', version.version],
      ['Built', version.build_date],
      ['Commit', version.git_sha && id(version.git_sha)],
      ['Verbose logging', logging.level > 0 && `level ${logging.level}`],
      ['Capabilities', info.capabilities?.map(({ type }) => h('span', { class: 'label' }, type.toLowerCase().replaceAll('_', ' ')))],
    ])));
  }, (error) => show(who, card('Details', problem(error))));
  pulse.whoIsLooking().then((viewer) => viewer.may_view_flags && get('flags', {}, signal)).then(({ flags: all }) => {
    if (!all) return;
    const list = h('div', { class: 'scroll tall' });
    const draw = (words) => show(list, table('Flags', Object.entries(all).filter(([name, value]) => matches(words, name, String(value))).map(([name, value]) => [name, typeof value === 'object' ? JSON.stringify(value) : String(value)])));
    show(flags, h('section', { class: 'card flush' }, h('h2', {}, 'Flags', filter('Filter', '', draw)), list));
    draw('');
  }, (error) => show(flags, card('Flags', problem(error, 'Failed to load flags'))));
  let words = '';
  const list = h('div', { class: 'scroll tall' });
  const draw = () => show(list, table('Metrics', [...pulse.now].filter(([name]) => matches(words, name)).map(([name, value]) => [name, count(value)]), true));
  show(numbers, h('section', { class: 'card flush' }, h('h2', {}, 'Metrics', filter('Filter', '', (text) => { words = text; draw(); }), h('a', { class: 'more', href: address('metrics'), target: '_blank', rel: 'noopener' }, 'Prometheus')), list));
  pulse.each(draw, signal);
}

function table(label, rows, end) {
  if (rows.length === 0) return h('p', { class: 'dim pad' }, 'No matches.');
  return h('table', { 'aria-label': label, class: 'pairs' }, h('tbody', {}, rows.map(([name, value]) => h('tr', { 'data-key': name }, h('th', { scope: 'row' }, name), h('td', { class: end && 'end' }, value)))));
}

function logMore() {
  ask({
    title: 'Raise the log level temporarily', text: 'The original level is restored when the duration expires.', action: 'Set level', danger: false,
    fields: [
      { label: 'Level', name: 'level', type: 'number', min: 1, max: 3, required: true, value: 1, hint: 'Level 1 logs each decision. Levels 2 and 3 are much more verbose.' },
      { label: 'Duration (minutes)', name: 'minutes', type: 'number', min: 1, max: 120, required: true, value: 5 },
    ],
    run: async ({ level, minutes }) => {
      await call('SET_LOGGING_LEVEL', { level: Number(level), duration: { nanoseconds: Number(minutes) * 60e9 } });
      tell(`Log level set to ${level} for ${minutes} minutes.`);
    },
  });
}
