// Formats values for display.
import {state} from './state.js';

const UNITS = [['d', 86_400_000], ['h', 3_600_000], ['m', 60_000], ['s', 1_000]];

/** Formats a duration with its two largest units, such as "3h 12m". */
export function duration(millis) {
  const whole = Math.max(0, millis);
  const first = UNITS.findIndex(([, size]) => whole >= size);
  if (first < 0) {
    return whole === 0 ? '0s' : '<1s';
  }
  const [name, size] = UNITS[first];
  const text = `${Math.floor(whole / size)}${name}`;
  const next = UNITS[first + 1];
  const rest = next ? Math.floor((whole % size) / next[1]) : 0;
  return rest > 0 ? `${text} ${rest}${next[0]}` : text;
}

/** Formats an enum value without its prefix: EFFECTIVE_STATUS_OUT_OF_SERVICE becomes "OUT OF SERVICE". */
export function enumName(value, prefix) {
  return (value ?? '').replace(prefix, '').replaceAll('_', ' ');
}

export const status = value => enumName(value, 'EFFECTIVE_STATUS_');

/** The display text of each change reason. */
export const REASONS = {
  REGISTERED: 'registered',
  REPLACED: 're-registered',
  UPDATED: 'updated',
  LAPSED: 'lease expired',
  RECOVERED: 'lease recovered',
  DEREGISTERED: 'deregistered',
  EXPIRED: 'removed automatically',
  OVERRIDDEN: 'override changed',
  HELD: 'self-preservation',
};

export function reason(value) {
  const key = enumName(value, 'CHANGE_REASON_');
  return REASONS[key] ?? key.toLowerCase();
}

/** Returns the reason in the description of a crash, which starts with "crashed", or '' if it has none. */
export function crashReason(detail) {
  return detail.replace(/^crashed[:,]? ?/, '');
}

export function number(value) {
  return Number(value).toLocaleString('en-US');
}

/** Formats a percentage with one decimal, or with two if it could otherwise be mistaken for none or all. */
export function percent(value) {
  const margin = Math.min(value, 100 - value);
  return `${value.toFixed(margin > 0.001 && margin < 1 ? 2 : 1)}%`;
}

/** Returns a date whose UTC fields are those of the displayed time zone. */
function shifted(date) {
  return new Date(date.getTime() - (state.localTime ? date.getTimezoneOffset() * 60_000 : 0));
}

/** Returns the displayed time zone at a date, such as "UTC" or "UTC+05:30". */
export function timeZone(date = new Date()) {
  const offset = shifted(date) - date;
  return offset === 0 ? 'UTC' : `UTC${offset < 0 ? '-' : '+'}${new Date(Math.abs(offset)).toISOString().slice(11, 16)}`;
}

/** Formats the time of day with its time zone. */
export function time(date) {
  return `${shifted(date).toISOString().slice(11, 19)} ${timeZone(date)}`;
}

export function hourAndMinute(date) {
  return time(date).slice(0, 5);
}

/** Formats the time of day, and also the date if it is not today. */
export function dateTime(date) {
  const [day, today] = [date, new Date()].map(each => shifted(each).toISOString().slice(0, 10));
  return day === today ? time(date) : `${day} ${time(date)}`;
}

/** Converts the value of a datetime-local field in the displayed time zone to a time with its offset, such as "2026-03-01T14:00+01:00". */
export function withOffset(text) {
  return text && text + (timeZone(new Date(text)).replace('UTC', '') || 'Z');
}

/** Converts a time with an offset to the value of a datetime-local field. A value that is being typed stays exactly as it is. */
export function withoutOffset(text) {
  if (Number.isNaN(Date.parse(text))) {
    return '';
  }
  return withOffset(text.slice(0, 16)) === text ? text.slice(0, 16) : shifted(new Date(text)).toISOString().slice(0, 16);
}

/** Parses a time with an offset. Returns Unix milliseconds, or 0 if it is empty or invalid. */
export function parseDateTime(text) {
  return Math.max(1, Date.parse(text)) || 0;
}

export function plural(count, noun) {
  return `${number(count)} ${noun}${Number(count) === 1 ? '' : 's'}`;
}

/** Returns true if the URI is safe to use as a link. */
export function isWebAddress(uri) {
  try {
    return ['http:', 'https:'].includes(new URL(uri).protocol);
  } catch {
    return false;
  }
}
