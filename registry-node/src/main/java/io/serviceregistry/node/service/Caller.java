package io.serviceregistry.node.service;

import io.serviceregistry.node.auth.Credentials;
import java.time.Duration;

/**
 * Who asks, and for how long. The door that a call comes through makes it, and each use case is told first of all.
 *
 * @param address where the call comes from, or whom a trusted proxy forwards it for; empty when it does not know
 * @param budget how long the answer may take
 */
public record Caller(String address, Duration budget, Credentials credentials) {
    /** His budget, for a step that takes no longer than this. */
    Duration within(Duration bound) {
        return budget.compareTo(bound) < 0 ? budget : bound;
    }
}
