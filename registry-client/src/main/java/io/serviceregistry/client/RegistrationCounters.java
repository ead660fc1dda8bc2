package io.serviceregistry.client;

/**
 * The cumulative counters of a {@link Registration}.
 *
 * @param renewals the number of successful renewals, including recoveries
 * @param recoveries the number of renewals that revived an expired lease
 * @param reRegistrations the number of re-registrations after the registry no longer had the lease
 */
public record RegistrationCounters(long renewals, long recoveries, long reRegistrations) {}
