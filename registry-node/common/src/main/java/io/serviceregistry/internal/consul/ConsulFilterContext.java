package io.serviceregistry.internal.consul;

/**
 * Limits the work of the filters of one request, and creates their errors. The node and the agent each throw their own exceptions. Used by
 * one thread at a time, and never blocks.
 *
 * <p>A step is the work of matching one character against one element of a regular expression, which takes at most about 10 ns.
 */
public interface ConsulFilterContext {
    /** Reports that a row is about to be tested. */
    void addRow();

    /** Counts work before it is done, and throws if the filter must not continue. */
    void spend(long steps);

    /** Returns the error for a field of the request whose text is invalid at the part {@code found}. */
    RuntimeException invalid(String field, String found, String expected);
}
