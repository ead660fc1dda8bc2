package io.serviceregistry.node.service;

import io.serviceregistry.node.auth.Credentials;
import java.time.Duration;

/**
 * The address, timeout and credentials of an API request. Created by the protocol server, and the first argument of every API operation.
 *
 * @param address the client's address, as seen directly or as reported by a trusted proxy; empty if unknown
 * @param budget the request timeout
 */
public record Caller(String address, Duration budget, Credentials credentials) {
    /** Returns the smaller of the request timeout and {@code bound}. */
    Duration within(Duration bound) {
        return budget.compareTo(bound) < 0 ? budget : bound;
    }
}
