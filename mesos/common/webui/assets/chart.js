// Small pictures of numbers.

import { h, svg } from './dom.js';
import { duration } from './format.js';

const WIDTH = 240;
const HEIGHT = 48;

/**
 * A line over time with the surface below it. `series` has [seconds, value] pairs; `top` is what the picture's height
 * stands for, or the largest value; `label` says what it shows, for those who do not see it.
 */
export function line(series, { top, label, tone = '' }) {
  const values = series.map(([, value]) => value);
  const highest = Math.max(top ?? 0, ...values, 1e-9);
  const from = series[0]?.[0] ?? 0;
  const span = Math.max((series.at(-1)?.[0] ?? 0) - from, 1);
  const point = ([at, value]) =>
    `${(((at - from) / span) * WIDTH).toFixed(1)} ${(HEIGHT - 1.5 - (value / highest) * (HEIGHT - 4)).toFixed(1)}`;
  const text = series.length > 1 ? `${label}, last ${duration(span)}` : `${label}: not enough data yet`;
  // Nothing is no reason for a colour.
  const props = { class: `chart ${values.some((value) => value > 0) ? tone : 'flat'}`, viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': text };
  if (series.length < 2) {
    return svg('svg', props, svg('path', { class: 'none', d: `M0 ${HEIGHT - 1.5}H${WIDTH}` }));
  }
  const path = series.map(point).join('L');
  return svg('svg', props,
    svg('path', { class: 'surface', d: `M${path}L${WIDTH} ${HEIGHT}L0 ${HEIGHT}Z` }),
    svg('path', { class: 'line', d: `M${path}` }));
}

/** How much of something is in use, and how much more is spoken for. */
export function meter(used, total, { label, more = 0, text }) {
  const share = total > 0 ? Math.min(used / total, 1) : 0;
  const rest = total > 0 ? Math.min(more / total, 1 - share) : 0;
  return h('span', {
    class: 'meter', role: 'meter', 'aria-label': label, 'aria-valuemin': 0, 'aria-valuemax': total,
    'aria-valuenow': used, 'aria-valuetext': text, title: text,
  }, h('i', { style: { width: `${share * 100}%` } }), rest > 0 && h('i', { class: 'more', style: { width: `${rest * 100}%` } }));
}

/** Parts of a whole beside each other: [name, value, tone] each. */
export function parts(all, label) {
  const total = all.reduce((sum, [, value]) => sum + value, 0);
  const shown = all.filter(([, value]) => value > 0);
  const text = shown.map(([name, value]) => `${value} ${name}`).join(', ') || 'none';
  return h('span', { class: 'parts', role: 'img', 'aria-label': `${label}: ${text}` },
    shown.map(([name, value, tone]) => h('i', { class: tone, title: `${value} ${name}`, style: { 'flex-grow': String(value / total) } })));
}
