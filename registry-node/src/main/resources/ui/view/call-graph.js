// Draws the services that call a service, and those that it calls. The node derives them from the recorded consumers.
import {reportedAge} from '../clock.js';
import {el} from '../dom.js';
import {duration, number, plural} from '../format.js';
import {RATINGS, ratingOf} from '../health.js';
import {callerName, mayReadHistory} from '../permissions.js';
import {toTab, toWith} from '../route.js';
import {state} from '../state.js';
import {toggleExpanded, withResource} from './components.js';
import {toMirror} from './federation.js';

/** Maximum number of boxes on each side. If there are more services, the last box stands for the rest. */
const MAX_BOXES = 8;
const WORST_FIRST = Object.values(RATINGS);
const GUESSES = {ADDRESS: 'matched by its address', NAMESPACE: 'matched by its name, in another namespace'};

/** Returns the graph around a service, which is given as {namespace, service, counts, lost, unregistered}. */
export function callGraph(own) {
  return withResource('calls', 'the dependencies', graph => figure(own, graph));
}

function figure(own, {callers, addresses, callees, whole_namespaces: namespaces, incomplete_nodes: incomplete, restarted_nodes: restarted = [], truncated}) {
  const incoming = [...worstFirst(callers.map(callerBox)), ...addresses.map(addressBox)];
  const outgoing = worstFirst(callees.map(serviceBox));
  const center = {...(incoming.length > 0 ? serviceBox : callerBox)(own), href: undefined};
  const all = [center, ...incoming, ...outgoing];
  return el.figure({class: 'card call-graph', 'aria-label': 'Dependencies'},
      el.div({class: 'graph'},
          side('callers', 'Called by', incoming, 'No known callers'),
          el.div({class: 'center'}, box(center)),
          side('callees', 'Calls', outgoing, 'No known calls')),
      el.figcaption({class: 'dim note'},
          el.p({class: 'legend'},
              WORST_FIRST.filter(rating => all.some(each => each.rating === rating)).map(rating => el.span(null, icon(rating), ' ', rating.label)),
              Object.values(GUESSES).filter(guess => all.some(each => each.guess === guess)).map(guess => el.span(null, `╌ A guess, ${guess}`))),
          el.p(null, 'A lookup or watch in the last hour counts as a call. The registry does not verify the names that clients report.'),
          namespaces.length > 0 && el.p(null, `This service fetches all services of ${namespaces.join(', ')}, so it may call any of them.`),
          !mayReadHistory('*', '*') && el.p(null, `Filtered by permissions: calls to a service are shown only if ${callerName()} may see its consumers.`),
          incomplete.length > 0 && el.p({class: 'warn-text'}, `Calls may be missing: the records of ${incomplete.join(', ')} are unavailable or incomplete.`),
          restarted.length > 0 && el.p({class: 'warn-text'}, 'Calls may be missing: a node records them only since its start, ',
              restarted.map(each => `${each.node_id} for ${duration(reportedAge('calls', each.recorded_millis))}`).join(', '), '.'),
          truncated && el.p({class: 'warn-text'}, 'Calls are missing, because there are more than a node reports.')));
}

/** A client need not register, so a caller without instances has failed only if it has lost them. */
function callerBox(caller) {
  return caller.unregistered ? {...serviceBox(caller), rating: RATINGS.unknown, detail: 'not registered'} : serviceBox(caller);
}

function serviceBox({namespace, service, cluster, counts, lost, guess}) {
  return {
    key: `${cluster}/${namespace}/${service}`,
    name: namespace === state.route.namespace ? service : `${namespace}/${service}`,
    href: cluster ? toMirror(cluster, namespace, service) : toTab({namespace, service}, 'dependencies'),
    rating: ratingOf(counts, lost),
    detail: cluster ? `in ${cluster}` : countText(counts, lost),
    guess: GUESSES[guess],
  };
}

function countText(counts, lost) {
  if (counts === undefined) {
    return 'no permission';
  }
  return counts.total === 0 ? 'no instances' : `${number(counts.healthy)} / ${number(counts.total)} healthy${lost > 0 ? `, ${number(lost)} lost` : ''}`;
}

function addressBox(address) {
  return {key: address, name: address, href: toWith({host: address}, 'hosts'), rating: RATINGS.unknown, detail: 'unnamed client'};
}

function worstFirst(boxes) {
  return boxes.sort((a, b) => WORST_FIRST.indexOf(a.rating) - WORST_FIRST.indexOf(b.rating) || a.name.localeCompare(b.name, 'en', {numeric: true}));
}

/** Returns the title of one side, its boxes with their lines, and the boxes that did not fit if the user has asked for them. */
function side(name, title, boxes, none) {
  const drawn = boxes.length > MAX_BOXES ? boxes.slice(0, MAX_BOXES - 1) : boxes;
  const rest = boxes.slice(drawn.length);
  const isExpanded = state.filter.expanded.includes(name);
  return [
    el.h2({class: `title-${name}`}, title, el.span({class: 'heading-note dim'}, number(boxes.length))),
    el.div({class: `side ${name} ${boxes.length > 0 ? 'linked' : ''}`},
        boxes.length === 0 ? el.p({class: 'dim'}, none) : [
          el.ul({'aria-label': title}, drawn.map(item), rest.length > 0 && el.li(null, restButton(name, rest, isExpanded))),
          lines(rest.length > 0 ? [...drawn, {rating: RATINGS.unknown}] : drawn),
        ]),
    isExpanded && rest.length > 0 && el.section({class: `rest rest-${name}`},
        el.p({class: 'label'}, plural(rest.length, `more ${name === 'callers' ? 'caller' : 'called service'}`)), el.ul(null, rest.map(item))),
  ];
}

function item(each) {
  return el.li({key: each.key}, box(each));
}

function box({name, href, rating, detail, guess}) {
  const title = `${name}: ${rating.label.toLowerCase()}${guess ? `, ${guess}` : ''}`;
  return (href ? el.a : el.div)({class: `box ${rating.tone} ${guess ? 'guess' : ''}`, href, title},
      icon(rating), el.b(null, name), el.span({class: 'number'}, detail));
}

function icon({tone, icon: symbol, label}) {
  return el.span({class: `symbol ${tone}-text`, role: 'img', 'aria-label': label}, symbol);
}

function restButton(name, rest, isExpanded) {
  return el.button({type: 'button', class: 'box', 'aria-expanded': String(isExpanded), onClick: () => toggleExpanded(name)},
      el.b(null, `${isExpanded ? 'Hide' : 'Show'} ${number(rest.length)} more`),
      [...Map.groupBy(rest, each => each.rating)].map(([rating, group]) => el.span({class: 'number'}, icon(rating), ` ${number(group.length)}`)));
}

/** Draws a curve from the middle of each box to the middle of the other edge. All boxes have the same height, so nothing is measured. */
function lines(boxes) {
  return el.div({class: 'lines', 'aria-hidden': 'true'}, el.svg({viewBox: '0 0 100 100', preserveAspectRatio: 'none'}, boxes.map(({rating, guess}, i) => {
    const y = 100 * (i + 0.5) / boxes.length;
    return el.path({class: `${rating.tone}-text ${guess ? 'guess' : ''}`, d: `M0 ${y}H8C50 ${y} 45 50 88 50H100`});
  })));
}
