package io.serviceregistry.internal.consul;

/** The schedule and thresholds of a Consul health check, with Consul's minimums and defaults. An absent threshold is 0. */
public record ConsulCheckTiming(long intervalMillis, long timeoutMillis, int successes, int failures) {
    private static final long MIN_INTERVAL_MILLIS = 1_000;
    private static final long DEFAULT_TIMEOUT_MILLIS = 10_000;
    private static final long DEFAULT_SCRIPT_TIMEOUT_MILLIS = 30_000;

    /** A check starts as critical, and its service needs time to start. */
    private static final long MIN_DEREGISTER_AFTER_MILLIS = 60_000;

    public static ConsulCheckTiming read(ConsulObject check, boolean script) {
        long defaultTimeout = script ? DEFAULT_SCRIPT_TIMEOUT_MILLIS : DEFAULT_TIMEOUT_MILLIS;
        return new ConsulCheckTiming(
                Math.max(MIN_INTERVAL_MILLIS, check.millis("Interval")),
                check.millis("Timeout") == 0 ? defaultTimeout : check.millis("Timeout"),
                check.number("SuccessBeforePassing", 0),
                check.number("FailuresBeforeCritical", 0));
    }

    /** Returns how long a check may be critical before its service is deregistered, or 0 for no limit. */
    public static long deregisterAfterMillis(ConsulObject check) {
        long millis = check.millis("DeregisterCriticalServiceAfter");
        return millis == 0 ? 0 : Math.max(MIN_DEREGISTER_AFTER_MILLIS, millis);
    }
}
