package io.serviceregistry.client.balance;

/** Picks one instance from a fixed list of candidates. Invoked for every call, so implementations must be fast and thread-safe. */
@FunctionalInterface
public interface Picker {

    /** Returns the candidate that should receive the next call. */
    Candidate pick();
}
