package io.serviceregistry.checks;

/** The status of a probe or health check, ordered from best to worst. */
public enum ProbeStatus {
    PASSING,
    WARNING,
    CRITICAL
}
