package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;

/**
 * A listener for the results of load-balanced calls, for metrics and for stages such as outlier ejection. It is not notified of a call that
 * is closed without a result.
 *
 * <p>Callbacks run on the thread that reports the result. Implementations must be thread-safe and must not block.
 */
public interface CallListener {

    /** Called when an instance has handled a call, even if the response was an application-level error. */
    void succeeded(Instance instance);

    /** Called when a call has failed in a way that may be the fault of the instance. */
    void failed(Instance instance);
}
