// Charts of the last hour: the metrics that the connected node has recorded, and the losses in the replicated history.
import {reportedAge} from '../clock.js';
import {el} from '../dom.js';
import {duration, hourAndMinute, number, timeZone} from '../format.js';
import {missingPermission} from '../permissions.js';
import {resource, wallNow} from '../state.js';

const HOUR_MILLIS = 3_600_000;
const TICK_MILLIS = 900_000;
const WIDTH = 600;
const HEIGHT = 100;

const latency = millis => (millis >= 1_000 ? `${(millis / 1_000).toFixed(1)} s` : millis < 1 ? '<1 ms' : `${Math.round(millis)} ms`);

/** A series is [field of a point, label, tone]. A bar chart is summarized by its total, and a line chart by its latest value. */
const CHARTS = [
  {title: 'Instances', format: number, series: [['instances', 'registered', 'accent']]},
  {title: 'Registrations per minute', format: number, bars: true, series: [['registrations', 'in total', 'accent']]},
  {title: 'Expiries per minute', format: number, bars: true, series: [['lease_expiries', 'expired', 'bad'], ['removals', 'removed', 'quiet']]},
  {title: 'Request latency', format: latency, series: [['p99_millis', 'p99', 'accent'], ['p50_millis', 'median', 'quiet']]},
];

const LOSSES = {title: 'Lost instances per minute', format: number, bars: true, series: [['lost', 'still lost', 'bad'], ['resolved', 'returned or replaced', 'quiet']]};

export function overviewCharts({minutes}) {
  const losses = minutes.map(minute => ({...minute, age_millis: wallNow() - minute.at_unix_millis - 60_000, duration_millis: 60_000}));
  const none = {age_millis: 0, duration_millis: 0, lost: 0, resolved: 0};
  return el.section({key: 'charts', 'aria-label': 'Last hour'}, el.h2(null, 'Last hour'),
      el.div({class: 'charts large'}, chart(LOSSES, losses.length > 0 ? losses : [none]),
          !missingPermission('DISCOVER', '*', '*') && chart(CHARTS[0], metricPoints()))); // it counts the whole cluster
}

function metricPoints() {
  return (resource('metrics').value?.points ?? []).map(point => ({...point, age_millis: reportedAge('metrics', point.age_millis)}))
      .filter(point => point.age_millis < HOUR_MILLIS);
}

export function charts() {
  const {value, error} = resource('metrics');
  const points = metricPoints();
  return el.section({'aria-label': 'Last hour'},
      el.h2(null, 'Last hour', el.span({class: 'heading-note dim'}, error ? `Failed to load metrics: ${error}` : value && source(value.node_id, points))),
      el.div({class: 'charts'}, CHARTS.map(each => chart(each, points))));
}

function source(node, points) {
  if (points.length === 0) {
    return `${node} has not recorded any metrics yet`;
  }
  const span = points[0].age_millis + points[0].duration_millis;
  return span < HOUR_MILLIS - 60_000 ? `recorded by ${node} since it started ${duration(span)} ago` : `recorded by ${node}`;
}

function chart({title, format, bars, series}, points) {
  const max = roundUp(Math.max(1, ...points.flatMap(point => series.map(([name]) => point[name] ?? 0))));
  const y = value => HEIGHT - HEIGHT * value / max;
  return el.figure({class: 'card chart'},
      el.figcaption(null, el.span({class: 'label'}, title), el.span({class: 'legend'}, series.map(([name, label, tone]) => {
        const values = points.map(point => point[name]).filter(value => value !== undefined);
        const summary = values.length === 0 ? '–' : format(bars ? values.reduce((sum, value) => sum + value) : values.at(-1));
        return el.span(null, series.length > 1 ? el.span({class: `${tone}-text`, 'aria-hidden': 'true'}, '■ ') : null,
            el.b(null, summary), el.span({class: 'dim'}, ` ${label}`));
      }))),
      el.p({class: 'axis'}, el.span(null, format(max)), el.span(null, timeZone())),
      el.svg({viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': `${title} in the last hour`},
          series.map(([name, , tone], i) => el.g({class: `${tone}-text`}, bars ? barsOf(points, name, y, i, series.length) : lineOf(points, name, y))),
          points.map(point => tooltip(point, series.filter(([name]) => point[name] !== undefined)
              .map(([name, label]) => `${format(point[name])} ${label}`)))),
      timeAxis());
}

/** Labels every quarter of an hour with the time of day. */
function timeAxis() {
  const now = wallNow();
  const ages = Array.from({length: HOUR_MILLIS / TICK_MILLIS}, (_, i) => now % TICK_MILLIS + i * TICK_MILLIS).reverse();
  return el.p({class: 'axis ticks'}, ages.map(age => el.span({style: {left: `${100 * x(age) / WIDTH}%`}}, hourAndMinute(new Date(now - age)))));
}

/** Rounds the maximum of an axis up to 1, 2 or 5 times a power of ten. */
function roundUp(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * [1, 2, 5, 10].find(step => step * power >= value);
}

function x(ageMillis) {
  return Math.max(0, WIDTH - WIDTH * ageMillis / HOUR_MILLIS);
}

/** Draws a line with gaps where a point has no value. The zero-length segment makes a single point visible. */
function lineOf(points, name, y) {
  return el.path({d: points.map((point, i) => (point[name] === undefined
      ? ''
      : `${points[i - 1]?.[name] === undefined ? 'M' : 'L'}${x(point.age_millis)} ${y(point[name])}h0`)).join('')});
}

/** Draws one bar per minute. The series of a chart share the width of a minute. */
function barsOf(points, name, y, index, seriesCount) {
  const width = 0.8 * WIDTH / 60 / seriesCount;
  return points.filter(point => point[name] > 0).map(point => {
    const top = Math.min(y(point[name]), HEIGHT - 2);
    return el.rect({x: x(point.age_millis + point.duration_millis) + index * width, y: top, width, height: HEIGHT - top});
  });
}

function tooltip({age_millis: age, duration_millis: length}, values) {
  return el.rect({class: 'hover', x: x(age + length), y: 0, width: WIDTH / 60, height: HEIGHT},
      el.title(null, `${hourAndMinute(new Date(wallNow() - age - length))} ${timeZone()}: ${values.join(', ') || 'no requests'}`));
}
