// Which machines are to go away, and when.

import { call, extra, poll } from '../api.js';
import { h, show } from '../dom.js';
import { badge, duration, exact, nanoseconds } from '../format.js';
import { ask, heading, loading, notice, problem, tell } from '../parts.js';

const name = (machine) => [machine.hostname, machine.ip].filter(Boolean).join(' / ');
const same = (a, b) => (a.hostname ?? '').toLowerCase() === (b.hostname ?? '').toLowerCase() && (a.ip ?? '') === (b.ip ?? '');

export default function page(body, { query, signal }) {
  let look;
  const list = h('div', {}, loading());
  const plan = () => schedule({ hostname: query.get('hostname') ?? '', ip: query.get('ip') ?? '' }, () => look());
  show(body, heading('Maintenance', { actions: h('button', { type: 'button', class: 'primary', onclick: plan }, 'Plan maintenance…') }),
    notice('Frameworks hear of planned maintenance and can move their tasks. Taking a machine down ends what still runs there, and its agent stays away until the machine is brought up.'), list);
  const asked = () => Promise.all([call('GET_MAINTENANCE_SCHEDULE', {}, signal), call('GET_MAINTENANCE_STATUS', {}, signal)]);
  look = poll(4000, asked, ([{ schedule: { windows = [] } = {} }, { status = {} }]) => {
    show(list, windows.length > 0 ? windows.map((window) => draw(window, status, () => look()))
      : h('div', { class: 'empty' }, 'No maintenance is planned, and no machine is down.'));
  }, (error) => show(list, problem(error, 'The plan cannot be shown')), signal);
  if (query.has('hostname')) plan();
}

function draw(window, status, look) {
  const begin = nanoseconds(window.unavailability.start);
  const length = window.unavailability.duration && nanoseconds(window.unavailability.duration);
  const isDown = (machine) => (status.down_machines ?? []).some((other) => same(other, machine));
  const answers = (machine) => (status.draining_machines ?? []).find((other) => same(other.id, machine))?.statuses ?? [];
  const machines = window.machine_ids ?? [];
  return h('section', { class: 'card flush', 'data-key': `${begin} ${machines.map(name).join()}` },
    h('h2', {}, `From ${exact(begin).slice(0, 16)}`, h('small', { class: 'dim' }, length ? ` for ${duration(length)}` : ' until further notice'),
      !machines.some(isDown) && h('button', { type: 'button', class: 'more', onclick: () => ask({
        title: 'Give this plan up?', text: `${machines.map(name).join(', ')} will not be drained any more.`, action: 'Give up',
        run: async () => { await extra('PLAN_MAINTENANCE', { machine_ids: machines }); look(); },
      }) }, 'Give up…')),
    h('table', { 'aria-label': 'Machines' }, h('tbody', {}, machines.map((machine) => {
      const down = isDown(machine);
      const said = answers(machine).map(({ status: answer }) => answer);
      const declined = said.filter((answer) => answer === 'DECLINE').length;
      return h('tr', { 'data-key': name(machine) }, h('td', { class: 'wide' }, name(machine)),
        h('td', {}, down ? badge('Down', 'off') : badge('Draining', 'wait', 'Frameworks are asked to leave.')),
        h('td', { class: 'dim low1' }, !down && said.length > 0 && `${said.filter((answer) => answer === 'ACCEPT').length} frameworks agree, ${declined} do not`),
        h('td', { class: 'end' }, down
          ? h('button', { type: 'button', onclick: () => ask({ title: `Bring ${name(machine)} up?`, text: 'Its agent may register again.', action: 'Bring up', danger: false, run: async () => { await call('STOP_MAINTENANCE', { machines: [machine] }); tell(`${name(machine)} is up.`); look(); } }) }, 'Bring up…')
          : h('button', { type: 'button', class: 'danger', onclick: () => ask({ title: `Take ${name(machine)} down?`, text: 'The agents there end, and all of their tasks with them.', action: 'Take down', run: async () => { await call('START_MAINTENANCE', { machines: [machine] }); tell(`${name(machine)} is down.`); look(); } }) }, 'Take down…')));
    }))));
}

function schedule(machine, look) {
  const soon = new Date(Date.now() - 60_000 * new Date().getTimezoneOffset()).toISOString().slice(0, 16);
  ask({
    title: 'Plan maintenance', action: 'Plan', danger: false,
    fields: [
      { label: 'Host name of the machine', name: 'hostname', value: machine.hostname, hint: 'As its agent says it, with the address: see the page of the agent.' },
      { label: 'IP address', name: 'ip', value: machine.ip },
      { label: 'Begins', name: 'begin', type: 'datetime-local', required: true, value: soon },
      { label: 'Hours', name: 'hours', type: 'number', min: '0.1', step: 'any', hint: 'Empty: until further notice.' },
    ],
    run: async ({ hostname, ip, begin, hours }) => {
      const nanos = (seconds) => ({ nanoseconds: Math.round(seconds) * 1e9 });
      const unavailability = { start: nanos(new Date(begin).getTime() / 1000), ...(hours && { duration: nanos(Number(hours) * 3600) }) };
      const machine_ids = [{ ...(hostname && { hostname }), ...(ip && { ip }) }];
      await extra('PLAN_MAINTENANCE', { machine_ids, unavailability });
      tell(`Maintenance of ${hostname || ip} is planned.`);
      look();
    },
  });
}
