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
  show(body, heading('Maintenance', { actions: h('button', { type: 'button', class: 'primary', onclick: plan }, 'Schedule maintenance…') }),
    notice('Frameworks are notified of scheduled maintenance so they can move their tasks. Taking a machine down kills its remaining tasks, and its agent cannot register until the machine is brought back up.'), list);
  const asked = () => Promise.all([call('GET_MAINTENANCE_SCHEDULE', {}, signal), call('GET_MAINTENANCE_STATUS', {}, signal)]);
  look = poll(4000, asked, ([{ schedule: { windows = [] } = {} }, { status = {} }]) => {
    show(list, windows.length > 0 ? windows.map((window) => draw(window, status, () => look()))
      : h('div', { class: 'empty' }, 'No maintenance is scheduled, and no machines are down.'));
  }, (error) => show(list, problem(error, 'Failed to load the maintenance schedule')), signal);
  if (query.has('hostname')) plan();
}

function draw(window, status, look) {
  const begin = nanoseconds(window.unavailability.start);
  const length = window.unavailability.duration && nanoseconds(window.unavailability.duration);
  const isDown = (machine) => (status.down_machines ?? []).some((other) => same(other, machine));
  const answers = (machine) => (status.draining_machines ?? []).find((other) => same(other.id, machine))?.statuses ?? [];
  const machines = window.machine_ids ?? [];
  return h('section', { class: 'card flush', 'data-key': `${begin} ${machines.map(name).join()}` },
    h('h2', {}, `From ${exact(begin).slice(0, 16)}`, h('small', { class: 'dim' }, length ? ` for ${duration(length)}` : ' with no end time'),
      !machines.some(isDown) && h('button', { type: 'button', class: 'more', onclick: () => ask({
        title: 'Remove this maintenance window?', text: `${machines.map(name).join(', ')} will no longer be drained.`, action: 'Remove window',
        run: async () => { await extra('PLAN_MAINTENANCE', { machine_ids: machines }); look(); },
      }) }, 'Remove window…')),
    h('table', { 'aria-label': 'Machines' }, h('tbody', {}, machines.map((machine) => {
      const down = isDown(machine);
      const said = answers(machine).map(({ status: answer }) => answer);
      const declined = said.filter((answer) => answer === 'DECLINE').length;
      return h('tr', { 'data-key': name(machine) }, h('td', { class: 'wide' }, name(machine)),
        h('td', {}, down ? badge('Down', 'off') : badge('Draining', 'wait', 'Frameworks are asked to move their tasks off this machine.')),
        h('td', { class: 'dim low1' }, !down && said.length > 0 && `${said.filter((answer) => answer === 'ACCEPT').length} frameworks accepted, ${declined} declined`),
        h('td', { class: 'end' }, down
          ? h('button', { type: 'button', onclick: () => ask({ title: `Bring ${name(machine)} up?`, text: 'Its agent will be allowed to register again.', action: 'Bring up', danger: false, run: async () => { await call('STOP_MAINTENANCE', { machines: [machine] }); tell(`${name(machine)} is up.`); look(); } }) }, 'Bring up…')
          : h('button', { type: 'button', class: 'danger', onclick: () => ask({ title: `Take ${name(machine)} down?`, text: 'The agents on this machine will be shut down and all of their tasks killed.', action: 'Take down', run: async () => { await call('START_MAINTENANCE', { machines: [machine] }); tell(`${name(machine)} is down.`); look(); } }) }, 'Take down…')));
    }))));
}

function schedule(machine, look) {
  const soon = new Date(Date.now() - 60_000 * new Date().getTimezoneOffset()).toISOString().slice(0, 16);
  ask({
    title: 'Schedule maintenance', action: 'Schedule', danger: false,
    fields: [
      { label: 'Hostname', name: 'hostname', value: machine.hostname, hint: 'The hostname and IP address must match those on the agent page.' },
      { label: 'IP address', name: 'ip', value: machine.ip },
      { label: 'Start time', name: 'begin', type: 'datetime-local', required: true, value: soon },
      { label: 'Duration (hours)', name: 'hours', type: 'number', min: '0.1', step: 'any', hint: 'Leave empty for no end time.' },
    ],
    run: async ({ hostname, ip, begin, hours }) => {
      const nanos = (seconds) => ({ nanoseconds: Math.round(seconds) * 1e9 });
      const unavailability = { start: nanos(new Date(begin).getTime() / 1000), ...(hours && { duration: nanos(Number(hours) * 3600) }) };
      const machine_ids = [{ ...(hostname && { hostname }), ...(ip && { ip }) }];
      await extra('PLAN_MAINTENANCE', { machine_ids, unavailability });
      tell(`Maintenance scheduled for ${hostname || ip}.`);
      look();
    },
  });
}
