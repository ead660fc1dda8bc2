package io.serviceregistry.checks;

/** What a probe, or a row of them, comes to. From good to bad. */
public enum Health {
    PASSING,
    WARNING,
    CRITICAL
}
