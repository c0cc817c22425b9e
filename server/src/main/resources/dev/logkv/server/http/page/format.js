// Numbers and times as text, with their units. An unknown value is a dash.

export const UNKNOWN = '\u2013';

const WHOLE = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 });
const COMPACT = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3, notation: 'compact' });

const known = (format) => (value) => (value == null ? UNKNOWN : format(value));

/** Formats a value in the first unit in which it has at most three digits. */
function scaled(value, base, units) {
  let unit = 0;
  for (; value >= 999.5 && unit < units.length - 1; unit++) {
    value /= base;
  }
  return `${SHORT.format(value)}\u00a0${units[unit]}`;
}

export const count = known((value) => WHOLE.format(value));
export const compact = known((value) => COMPACT.format(value));
export const rate = known((value) => (value < 10 ? SHORT.format(Number(value.toFixed(2))) : WHOLE.format(value)));
export const bytes = known((value) => scaled(Math.round(value), 1024, ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']));
export const bytesPerSecond = known((value) => `${bytes(value)}/s`);
export const seconds = known((value) => (value === 0 ? '0' : scaled(value * 1e6, 1000, ['\u00b5s', 'ms', 's'])));
export const percent = known((value) => `${SHORT.format(Number((value * 100).toFixed(2)))}%`);

export const capitalize = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** Formats a span of seconds in its two largest units. */
export function duration(total) {
  const parts = [[total / 86400, 'd'], [(total / 3600) % 24, 'h'], [(total / 60) % 60, 'min'], [total % 60, 's']]
    .map(([value, unit]) => [Math.floor(value), unit]);
  const first = parts.findIndex(([value, unit]) => value > 0 || unit === 's');
  return parts.slice(first, first + 2)
    .filter(([value], i) => i === 0 || value > 0)
    .map((part) => part.join('\u00a0'))
    .join(' ');
}

export function time(millis, withSeconds = true) {
  return new Date(millis).toLocaleTimeString('en-GB', { timeStyle: withSeconds ? 'medium' : 'short' });
}

/** Formats a time, with its date unless that is today. */
export function dateAndTime(millis) {
  const date = new Date(millis);
  return date.toDateString() === new Date().toDateString()
    ? time(millis)
    : `${date.toLocaleDateString('en-GB', { dateStyle: 'medium' })} ${time(millis)}`;
}
