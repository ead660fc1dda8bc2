package io.serviceregistry.client.metrics;

/** The names and descriptions of all client metrics. {@code docs/reference/metrics.md} is generated from them and their comments. */
enum ClientMetric {
    CALLS("registry.client.calls", "Count and duration of calls to the registry, by method and outcome"),
    ATTEMPTS("registry.client.call.attempts", "Call attempts, including retries, by method"),
    RETRIES("registry.client.call.retries", "Attempts after the first one of a call, by method"),
    LEASES("registry.client.leases", "Leases being renewed automatically"),
    /** A request that renews ten leases counts as ten. */
    RENEWALS_SENT("registry.client.renewals.sent", "Renewals sent, counted by lease and attempt"),
    /** If a response arrives late, the renewal is counted twice: first as {@code unanswered}, and then under its actual outcome. */
    RENEWALS("registry.client.renewals", "Renewal results, counted by lease and attempt"),
    REGISTRATIONS("registry.client.registrations", "Active registrations, by state"),
    REGISTRATIONS_ENDED("registry.client.registrations.ended", "Registrations that stopped, by final state"),
    LEASES_LOST("registry.client.leases.lost", "Leases that the registry reported as unknown"),
    RE_REGISTRATIONS("registry.client.reregistrations", "Re-registrations after a lost lease"),
    WATCHES("registry.client.watches", "Open watches by state, excluding those of views"),
    VIEWS("registry.client.views", "Open views, by state"),
    VIEW_SOURCES("registry.client.views.source", "Open views, by data source"),
    VIEWS_OLDEST_AGE("registry.client.views.oldest.age", "Maximum staleness among all views"),
    STREAMS("registry.client.streams.opened", "Streams opened for watches and views"),
    RECONNECTS("registry.client.streams.reconnects", "Streams opened to resume a lost stream"),
    RESYNCS("registry.client.streams.resyncs", "Full resyncs of watches and views"),
    VIEW_AGE("registry.client.view.age", "Maximum staleness of the view"),
    VIEW_FOLLOWING("registry.client.view.following", "1 while the view is in sync, 0 otherwise"),
    VIEW_INSTANCES("registry.client.view.instances", "Instances in the view, by health");

    private final String meter;
    private final String description;

    ClientMetric(String meter, String description) {
        this.meter = meter;
        this.description = description;
    }

    /** Returns the Micrometer name of the metric. */
    String meter() {
        return meter;
    }

    String description() {
        return description;
    }
}
