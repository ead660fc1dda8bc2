// Shows why instances get no calls. The node decides the causes, and writes their texts and commands.
import {el} from '../dom.js';
import {enumName, number, plural} from '../format.js';
import {explanationPath} from '../polling.js';
import {resource, state} from '../state.js';
import {badge, instanceLink} from './components.js';
import {expiryText} from './note-fields.js';

/** Maximum number of instances and commands that are shown for one cause. */
const MAX_LISTED = 5;

/** Returns the causes for the current service or instance, or null if there are none. */
export function explanationSection() {
  const {path, value, error} = resource('explanation');
  if (path !== explanationPath(state.route)) {
    return null;
  }
  if (error) {
    return el.p({class: 'dim note'}, `Failed to load why instances get no calls: ${error}`);
  }
  return value.causes.length === 0 ? null : el.section({class: 'explanation', 'aria-label': 'Causes'},
      el.h2(null, title(value)),
      el.ul({class: 'plain'}, value.causes.map(causeItem)),
      value.omitted_causes > 0 && el.p({class: 'dim note'}, `Further causes that are not listed: ${number(value.omitted_causes)}`));
}

/** Returns the heading of the causes, or '' if there are none. */
export function explanationTitle() {
  const {path, value} = resource('explanation');
  return path === explanationPath(state.route) && value?.causes.length > 0 ? title(value) : '';
}

function title({causes, matching, affected_instances: affected}) {
  const subject = state.route.page === 'instance' ? 'this instance' : `${number(affected)} of ${plural(matching, 'instance')}`;
  return `Why ${subject} ${affected === 1 ? 'gets' : 'get'} ${causes.some(each => kindOf(each) === 'WEIGHT') ? 'few or no' : 'no'} calls`;
}

function causeItem(cause) {
  const facts = [
    ['Instances', state.route.page === 'service' && instances(cause)],
    ['Set by', cause.set_by],
    ['Owner', cause.owner],
    [kindOf(cause) === 'CHECK' ? 'Output' : 'Reason', cause.reason],
    ['Ends', cause.expires_at_millis !== '0' && expiryText(cause.expires_at_millis)],
    ['Remedy', [cause.remedy, cause.commands.slice(0, MAX_LISTED).map(command => el.pre(null, command))]],
  ];
  return el.li({class: 'card'},
      el.p(null, cause.decided_instances > 0 ? badge('deciding', 'accent') : badge('also'), el.b(null, cause.summary)),
      el.dl({class: 'facts'}, facts.filter(([, value]) => value).map(([label, value]) => [el.dt(null, label), el.dd(null, value)])));
}

function instances(cause) {
  const {namespace, service} = state.route;
  const listed = cause.instance_ids.slice(0, MAX_LISTED);
  const more = cause.affected_instances - listed.length;
  return [listed.map((id, i) => [i > 0 && ', ', instanceLink({namespace, service, instance_id: id})]), more > 0 && ` and ${number(more)} more`];
}

function kindOf(cause) {
  return enumName(cause.kind, 'TRAFFIC_CAUSE_KIND_');
}
