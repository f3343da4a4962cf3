// Lists of any length: only the rows that are in sight are there.

import { h, show } from './dom.js';

const ROW = 41; // As in style.css.
const AROUND = 12;
const WHOLE_MAX = 150; // Up to here all rows are there, so that the browser's own search finds them.
const collator = new Intl.Collator('en', { numeric: true });

/**
 * A table. Each column is {name, title, cell(row), by(row), end, low}: `by` gives what it is sorted by, `end` puts
 * numbers to the right, `low` leaves the column out on narrow screens, 1 first.
 */
export class Table {
  #columns;
  #options;
  #rows = [];
  #source = null;
  #order;
  #drawn = '';
  #head = h('thead');
  #body = h('tbody');

  /**
   * `label` says what is listed, `key(row)` tells rows apart, `link(row)` is where a click leads, `empty` is shown in the
   * place of no rows, `order` is [name of a column, 1 or -1]. `sorted(order)` is called in place of sorting.
   */
  constructor(columns, options, signal) {
    this.#columns = columns;
    this.#options = options;
    this.#order = options.order ?? [columns[0].name, 1];
    this.table = h('table', { 'aria-label': options.label }, this.#head, this.#body);
    this.element = h('div', { class: 'list', 'data-own': 'table' }, this.table);
    this.table.hidden = true;
    this.none = h('div', { class: 'empty' }, h('span', { class: 'loading' }, 'Loading…'));
    this.element.append(this.none);
    let asked = false;
    const draw = () => {
      if (asked) return;
      asked = true;
      requestAnimationFrame(() => {
        asked = false;
        if (this.element.isConnected) this.#draw();
      });
    };
    addEventListener('scroll', draw, { passive: true, signal });
    addEventListener('resize', draw, { passive: true, signal });
    this.#drawHead();
  }

  /** Shows these rows. */
  set(rows) {
    this.#source = null;
    this.#rows = rows;
    this.#sort();
    this.#draw(true);
  }

  /** Shows rows that come when they are asked for: `total` of them, `at(index)` each, if it is there already. */
  from(total, at, wanted) {
    this.#source = { total, at, wanted };
    this.#draw(true);
  }

  #sort() {
    const [name, direction] = this.#order;
    const by = this.#columns.find((column) => column.name === name)?.by;
    if (!by) return;
    const keyed = this.#rows.map((row) => [by(row), row]);
    keyed.sort(([a], [b]) => direction * (typeof a === 'string' ? collator.compare(a, b) : (a ?? 0) - (b ?? 0)));
    this.#rows = keyed.map(([, row]) => row);
  }

  #turn(column) {
    const [name, direction] = this.#order;
    this.#order = [column.name, name === column.name ? -direction : column.end ? -1 : 1];
    this.#drawHead();
    if (this.#options.sorted) {
      this.#options.sorted(this.#order);
      return;
    }
    this.#sort();
    this.#draw(true);
  }

  #drawHead() {
    const [name, direction] = this.#order;
    show(this.#head, h('tr', { 'aria-rowindex': 1 }, this.#columns.map((column) => {
      const sorted = column.name === name && column.by;
      const mark = sorted ? (direction > 0 ? ' ↑' : ' ↓') : '';
      return h('th', { class: kind(column), scope: 'col', 'aria-sort': sorted ? (direction > 0 ? 'ascending' : 'descending') : undefined },
        column.by ? h('button', { type: 'button', onclick: () => this.#turn(column) }, column.title, h('span', { 'aria-hidden': 'true' }, mark)) : column.title);
    })));
  }

  #draw(anew = false) {
    const total = this.#source ? this.#source.total : this.#rows.length;
    const at = this.#source ? this.#source.at : (index) => this.#rows[index];
    this.table.hidden = total === 0;
    this.none.hidden = total > 0;
    if (total === 0) {
      this.#drawn = '';
      const empty = this.#options.empty;
      show(this.none, typeof empty === 'function' ? empty() : empty);
      return;
    }
    const top = -this.#body.getBoundingClientRect().top;
    const whole = total <= WHOLE_MAX && !this.#source;
    const from = whole ? 0 : Math.max(0, Math.min(total - 1, Math.floor(top / ROW) - AROUND));
    const end = Math.min(total, Math.ceil((top + innerHeight) / ROW) + AROUND, from + 400);
    const to = whole ? total : Math.max(from, end); // It may still be below the window.
    const drawn = `${from}-${to}`;
    if (!anew && drawn === this.#drawn) return;
    this.#drawn = drawn;
    this.table.setAttribute('aria-rowcount', total + 1);
    const rows = [];
    for (let index = from; index < to; index += 1) rows.push(this.#row(at(index), index));
    const gap = (count, key) => count > 0 && h('tr', { class: 'gap', 'data-key': key, 'aria-hidden': 'true' },
      h('td', { colspan: this.#columns.length, style: { height: `${count * ROW}px` } }));
    show(this.#body, gap(from, ' above'), rows, gap(total - to, ' below'));
    if (to > from) this.#source?.wanted(from, to);
  }

  #row(row, index) {
    const place = { 'aria-rowindex': index + 2 };
    if (!row) {
      return h('tr', { ...place, 'data-key': ` ${index}`, class: 'coming' }, this.#columns.map((column) => h('td', { class: kind(column) }, h('i'))));
    }
    const link = this.#options.link?.(row);
    const open = (event) => {
      // Links, buttons and marked text have their own meaning.
      if (event.target.closest('a, button') || String(getSelection())) return;
      location.hash = link;
    };
    return h('tr', { ...place, 'data-key': this.#options.key(row), class: link && 'open', onclick: link && open },
      this.#columns.map((column) => h('td', { class: kind(column) }, column.cell(row))));
  }
}

function kind({ end, low, wide }) {
  return [end && 'end', low && `low${low}`, wide && 'wide'].filter(Boolean).join(' ') || undefined;
}

/** A field for a text that the rows of a list must have. `/` leads there. */
export function filter(label, value, take) {
  return h('input', {
    type: 'search', class: 'filter', placeholder: label, 'aria-label': label, value, spellcheck: 'false', autocomplete: 'off',
    oninput: (event) => take(event.target.value),
  });
}

/** Whether all words of a filter are in one of the texts. */
export function matches(filter, ...texts) {
  const all = texts.join(' ').toLowerCase();
  return filter.toLowerCase().split(/\s+/).every((word) => all.includes(word));
}
