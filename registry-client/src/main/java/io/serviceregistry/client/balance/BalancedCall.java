package io.serviceregistry.client.balance;

/**
 * One request to the instance that {@link Balancer#call} has chosen. It runs on the caller's thread.
 *
 * @param <T> the type of the response
 * @param <E> the checked exception of the request
 */
@FunctionalInterface
public interface BalancedCall<T, E extends Exception> {
    /** Sends the request and waits for its response. Call {@link Choice#failed} if the response shows that the instance cannot serve. */
    T send(Choice choice) throws E;
}
