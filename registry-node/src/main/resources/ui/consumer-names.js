// Loads the names of the consumers of several services.
import {get, servicePath} from './api.js';
import {mayReadHistory} from './permissions.js';
import {state} from './state.js';

/** Each service costs a request to every node. */
export const MAX_SERVICES = 20;

/**
 * Returns {names, incomplete, recordedMillis} by NAMESPACE/SERVICE. `recordedMillis` is set if a node has started so recently that its
 * records cover only that time. Omits services over the limit, and those whose consumers cannot be read.
 */
export async function loadConsumerNames(keys) {
  const found = new Map();
  const pending = keys.slice(0, MAX_SERVICES).filter(({namespace, service}) => mayReadHistory(service, namespace));
  for (const {namespace, service} of pending) {
    const page = await get(state.connection.origin, `${servicePath(namespace, service)}/consumers?page_size=200`).catch(() => null);
    if (page !== null) {
      const recorded = Math.min(...page.nodes.map(each => Number(each.recorded_millis)));
      found.set(`${namespace}/${service}`, {
        names: [...new Set(page.consumers.sort((a, b) => rank(a) - rank(b)).map(nameOf))],
        incomplete: page.next_page_token !== '' || page.nodes.some(each => each.status !== 'CONSUMER_NODE_STATUS_COMPLETE'),
        recordedMillis: recorded < Number(page.retention_millis) ? recorded : undefined,
      });
    }
  }
  return found;
}

function rank(consumer) {
  return (consumer.whole_namespace ? 2 : 0) + (consumer.reported_service ? 0 : 1);
}

function nameOf({reported_service: reported, caller, address, whole_namespace: isPossible}) {
  return (isPossible ? 'possibly ' : '') + (reported ? `${reported} (self-reported)` : [caller, address].filter(Boolean).join(' at '));
}
