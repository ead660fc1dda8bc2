// Names the consumers of a service in one line, for dialogs and lists.
import {el} from '../dom.js';
import {duration} from '../format.js';
import {toTab} from '../route.js';

/** Maximum number of consumers that a summary names. */
const MAX_NAMED = 5;

/** Summarizes the consumers of a service. `loaded` is the result of `loadConsumerNames`, or null while that runs. */
export function consumerNames(loaded, {namespace, service}) {
  const {names, incomplete, recordedMillis} = loaded?.get(`${namespace}/${service}`) ?? {};
  const link = text => el.a({href: toTab({namespace, service}, 'dependencies'), target: '_blank'}, text);
  if (names === undefined) {
    return loaded === null ? 'loading…' : link('see the service');
  }
  return el.span(null, names.slice(0, MAX_NAMED).join(', ') || 'none known', names.length > MAX_NAMED && [' and ', link(`${names.length - MAX_NAMED} more`)],
      incomplete ? ' (the list is incomplete)' : recordedMillis !== undefined && ` (may be incomplete: a node started ${duration(recordedMillis)} ago)`);
}
