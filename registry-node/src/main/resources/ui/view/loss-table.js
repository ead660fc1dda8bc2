// The columns and rows of a table of lost instances.
import {el} from '../dom.js';
import {crashReason} from '../format.js';
import {state} from '../state.js';
import {badge, dash, endpointText, instanceLink, pointInTime, selfPreservationBadge, serviceLink} from './components.js';

const COLUMNS = [{text: 'Instance', class: 'name'}, 'Zone', {text: 'Address', class: 'name'}, 'Lost at', 'Cause', 'State'];

export function lossColumns() {
  return state.route.page === 'service' ? COLUMNS : ['Service', ...COLUMNS];
}

export function lossRow(loss) {
  const {namespace, service, instance_id: id, zone, endpoint, at_unix_millis: at, removed, held} = loss;
  return el.tr({key: `${namespace}/${service}/${id}`},
      state.route.page === 'service' ? null : el.td({class: 'name'}, serviceLink(loss)),
      el.th({scope: 'row', class: 'name'}, instanceLink(loss)),
      el.td({class: 'brief', title: zone}, zone || dash()),
      el.td({class: 'name address'}, endpoint ? endpointText(endpoint) : dash()),
      el.td(null, pointInTime(at)),
      el.td({class: 'name'}, cause(loss)),
      el.td(null, held ? selfPreservationBadge() : badge(removed ? 'removed' : 'still registered', removed ? 'bad' : 'quiet')));
}

function cause({crashed, lease_expired: expired, detail}) {
  const [kind, reason] = crashed ? ['crash', crashReason(detail)] : expired ? ['lease expired', ''] : ['critical check', detail];
  return reason ? `${kind}: ${reason}` : kind;
}
