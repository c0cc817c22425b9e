// The charts, drawn by uPlot. The lines of a chart differ in both colour and dash pattern.

import { byId, element, update } from './dom.js';
import * as format from './format.js';

const HEIGHT = 150;
const DASHES = [[], [6, 3], [2, 3]];
const BINARY_STEPS = Array.from({ length: 56 }, (_, power) => 2 ** power);
const WHOLE_STEPS = Array.from({ length: 15 }, (_, power) => [1, 2, 5].map((digit) => digit * 10 ** power)).flat();

// How values are shown. `top` is the least height of a linear axis, so that noise stays flat.
const RATE = { text: format.rate, tick: format.compact, steps: WHOLE_STEPS, top: 4 };
const COUNT = { text: format.count, tick: format.compact, steps: WHOLE_STEPS, top: 4 };
const BYTES = { text: format.bytes, steps: BINARY_STEPS, top: 1024 };
const BYTE_RATE = { text: format.bytesPerSecond, steps: BINARY_STEPS, top: 1024 };
const SHARE = { text: format.percent, top: 0.1 };
const DELAY = { text: format.seconds, top: 0.01 };
const LATENCY = { text: format.seconds, logarithmic: true };

const percentiles = (name) => ({ [`${name}_p50`]: 'Median', [`${name}_p99`]: 'p99', [`${name}_max`]: 'Max' });

function commitNote(status) {
  if (status.cluster) {
    return 'Until a majority has fsynced the writes';
  }
  return status.server.syncs ? 'Log append and fsync of a batch of writes' : 'Log append; the fsync follows the reply';
}

const CHARTS = [
  { title: 'Throughput', note: 'Per second', unit: RATE, lines: { commands: 'Commands', errors: 'Error replies' } },
  {
    title: 'Request latency',
    note: 'Read to reply, with queueing and commit',
    unit: LATENCY,
    lines: percentiles('request'),
    empty: 'No requests',
  },
  { title: 'Commit latency', note: commitNote, unit: LATENCY, lines: percentiles('commit'), empty: 'No writes' },
  { title: 'Memory', note: 'Without the page cache', unit: BYTES, lines: { heap: 'Heap', memtables: 'Memtables' } },
  {
    title: 'Disk',
    note: (status) => (status.cluster ? 'The stores, without the Raft logs' : 'Log, tables and preallocated files'),
    unit: BYTES,
    lines: { disk: 'Total', tables: 'Tables', reclaimable: 'Reclaimable' },
  },
  { title: 'Clients', note: 'Connections', unit: COUNT, lines: { clients: 'Connected', blocked_clients: 'Blocked' } },
  {
    title: 'Compaction',
    note: 'Bytes written, by cause',
    unit: BYTE_RATE,
    lines: { appended: 'Log', flushed: 'Flush', compacted: 'Compaction' },
  },
  {
    title: 'Write stalls',
    note: 'Time that writes waited for the store',
    unit: SHARE,
    lines: { throttled: 'Throttled', stalled: 'Stalled' },
  },
  {
    title: 'Event loop delay',
    note: 'Longest wait before a request could be read',
    unit: DELAY,
    lines: { loop_delay: 'Delay' },
  },
  {
    title: 'Block cache',
    note: 'Per second, for cold or compressed data',
    unit: RATE,
    lines: { cache_hits: 'Hits', cache_misses: 'Misses', disk_reads: 'Disk reads' },
  },
  {
    title: 'Disk reads',
    note: 'At the same time',
    unit: COUNT,
    lines: { disk_reads_in_flight: 'In flight', parked_clients: 'Parked clients' },
  },
  {
    title: 'Disk read latency',
    note: 'One block or value',
    unit: LATENCY,
    lines: { disk_read_mean: 'Mean' },
    empty: 'No disk reads',
  },
  {
    title: 'Replication lag',
    note: 'Log entries behind the leader',
    unit: COUNT,
    lines: { lag: 'Slowest replica', own_lag: 'This node' },
    parent: 'cluster-charts',
  },
];

const style = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

/** Returns the powers of ten that enclose the values. */
function decades(_, min, max) {
  if (min == null) {
    return [1e-5, 1e-2];
  }
  const low = Math.floor(Math.log10(min));
  return [10 ** low, 10 ** Math.max(low + 1, Math.ceil(Math.log10(max)))];
}

function decadeTicks(_, __, min, max) {
  const [low, high] = [min, max].map((value) => Math.round(Math.log10(value)));
  const step = high - low > 5 ? 2 : 1;
  return Array.from({ length: Math.floor((high - low) / step) + 1 }, (___, i) => 10 ** (low + i * step));
}

/** Leaves out a label that the right edge would cut off. */
function timeLabels(plot, ticks, _, __, stepSeconds) {
  const right = plot.valToPos(plot.scales.x.max, 'x');
  return ticks.map((tick) => (right - plot.valToPos(tick, 'x') < 14 ? '' : format.time(tick * 1000, stepSeconds < 60)));
}

/** Returns the indexes of the values without neighbours, which a line cannot show. */
function isolatedPoints(plot, line) {
  const values = plot.data[line];
  const indexes = [...values.keys()].filter((i) => values[i] != null && values[i - 1] == null && values[i + 1] == null);
  return indexes.length > 0 ? indexes : null;
}

class Chart {
  constructor(definition) {
    this.definition = definition;
    this.note = element('p');
    this.pointedTime = element('time');
    this.message = element('p.message');
    this.area = element('div.plot', this.message);
    this.area.setAttribute('role', 'img');
    this.area.setAttribute('aria-label', `${definition.title} over time`);
    this.legend = element('dl.legend');
    const caption = element('figcaption', element('h3', definition.title), this.pointedTime, this.note);
    byId(definition.parent ?? 'charts').append(element('figure.card', caption, this.area, this.legend));
    this.span = [0, 1];
    this.plot = new uPlot(this.options(), [[], ...Object.keys(definition.lines).map(() => [])], this.area);
    new ResizeObserver(() => this.resize()).observe(this.area);
  }

  show(status) {
    const { note, lines, empty = 'No data' } = this.definition;
    const { history } = status;
    const times = history.millis.map((millis) => millis / 1000);
    const values = Object.keys(lines).map((name) => history[name]);
    // A young server's history is stretched, but not beyond thirty points across the chart.
    const end = times.at(-1) ?? history.end_millis / 1000;
    this.span = [Math.max(end - history.seconds, Math.min(times[0] ?? end, end - 30 * history.step_seconds)), end];
    this.plot.setData([times, ...values]);
    update(this.note, typeof note === 'function' ? note(status) : note);
    this.message.hidden = values[0].some((value) => value != null);
    update(this.message,
      times.length === 0 ? `The first point takes ${format.duration(history.step_seconds)}` : `${empty} in this period`);
    this.showLegend();
  }

  /** Shows the values under the pointer, or else the latest. */
  showLegend() {
    const { data, cursor } = this.plot;
    const isPointed = cursor.idx != null && cursor.idx < data[0].length;
    const index = isPointed ? cursor.idx : data[0].length - 1;
    const { lines, unit } = this.definition;
    update(this.pointedTime, isPointed ? format.time(data[0][index] * 1000) : '');
    update(this.legend, ...Object.values(lines).map((label, i) =>
      element(`div.line${i}`, element('dt', label), element('dd', unit.text(data[i + 1][index])))));
  }

  resize() {
    if (this.area.clientWidth > 0) {
      this.plot.setSize({ width: this.area.clientWidth, height: HEIGHT });
    }
  }

  options() {
    const { unit, lines } = this.definition;
    const axis = { stroke: () => style('--muted'), font: `11px ${style('--font')}`, ticks: { show: false } };
    return {
      width: 300,
      height: HEIGHT,
      padding: [8, 10, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false }, sync: { key: 'time' } },
      hooks: { setCursor: [() => this.plot && this.showLegend()] },
      scales: {
        x: { range: () => this.span },
        y: unit.logarithmic
          ? { distr: 3, range: decades }
          : { range: (_, __, max) => [0, Math.max(unit.top, (max ?? 0) * 1.1)] },
      },
      axes: [
        {
          ...axis,
          size: 24,
          space: 70,
          grid: { show: false },
          values: timeLabels,
        },
        {
          ...axis,
          size: unit === BYTE_RATE ? 62 : 52,
          space: 26,
          grid: { stroke: () => style('--grid'), width: 1 },
          values: (_, ticks) => ticks.map(unit.tick ?? unit.text),
          ...(unit.steps && { incrs: unit.steps }),
          ...(unit.logarithmic && { splits: decadeTicks, filter: (_, ticks) => ticks }),
        },
      ],
      series: [{}, ...Object.keys(lines).map((_, i) => ({
        stroke: () => style(`--line${i}`),
        fill: i === 0 && !unit.logarithmic ? () => style('--area') : undefined,
        dash: DASHES[i].map((length) => length * devicePixelRatio),
        width: 1.5,
        points: { show: false, filter: isolatedPoints, size: 4, fill: () => style(`--line${i}`) },
      }))],
    };
  }
}

const charts = CHARTS.map((definition) => new Chart(definition));

matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
  charts.forEach((chart) => chart.plot.redraw());
});

export function showCharts(status) {
  charts.forEach((chart) => chart.show(status));
}
