/**
 * The load generator: many asynchronous callers on a few connections, and the statistics of their calls.
 *
 * <p>The generator shares the machine with the system under test, so it is lightweight: there is no thread per caller, requests are
 * prebuilt where possible, and callbacks run on the event loops. It supports closed-loop load, in which a caller sends its next request
 * after each response, and open-loop load, in which calls are scheduled at a fixed rate regardless of the responses.
 */
@NullMarked
package io.serviceregistry.bench.load;

import org.jspecify.annotations.NullMarked;
