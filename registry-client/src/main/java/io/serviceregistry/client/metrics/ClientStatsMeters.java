package io.serviceregistry.client.metrics;

import io.micrometer.core.instrument.Tags;
import io.serviceregistry.client.ClientStats;
import io.serviceregistry.client.ClientStats.Calls;
import io.serviceregistry.client.ClientStats.Leases;
import io.serviceregistry.client.ClientStats.Registrations;
import io.serviceregistry.client.ClientStats.Streams;
import io.serviceregistry.client.ClientStats.Views;
import io.serviceregistry.client.ClientStats.Watches;
import io.serviceregistry.client.RegistryClient;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Registers the meters that read {@link RegistryClient#stats()}. This is the only mapping from client statistics to metrics. */
final class ClientStatsMeters {

    private final BoundMeters<RegistryClient> meters;

    ClientStatsMeters(BoundMeters<RegistryClient> meters) {
        this.meters = meters;
    }

    void bindAll() {
        StatsSection<Leases> leases = new StatsSection<>(ClientStats::leases);
        leases.gauge(ClientMetric.LEASES, Tags.empty(), Leases::kept);
        leases.counter(ClientMetric.RENEWALS_SENT, Tags.empty(), Leases::sent);
        leases.counter(ClientMetric.RENEWALS, outcome("renewed"), Leases::renewed);
        leases.counter(ClientMetric.RENEWALS, outcome("recovered"), Leases::recovered);
        leases.counter(ClientMetric.RENEWALS, outcome("replaced"), Leases::replaced);
        leases.counter(ClientMetric.RENEWALS, outcome("unknown"), Leases::unknown);
        leases.counter(ClientMetric.RENEWALS, outcome("refused"), Leases::refused);
        leases.counter(ClientMetric.RENEWALS, outcome("unanswered"), Leases::unanswered);

        StatsSection<Registrations> registrations = new StatsSection<>(ClientStats::registrations);
        registrations.gauge(ClientMetric.REGISTRATIONS, state("registering"), Registrations::registering);
        registrations.gauge(ClientMetric.REGISTRATIONS, state("registered"), Registrations::registered);
        registrations.gauge(ClientMetric.REGISTRATIONS, state("unreachable"), Registrations::unreachable);
        registrations.gauge(ClientMetric.REGISTRATIONS, state("fenced"), Registrations::fenced);
        registrations.counter(ClientMetric.REGISTRATIONS_ENDED, state("rejected"), Registrations::rejected);
        registrations.counter(ClientMetric.REGISTRATIONS_ENDED, state("closed"), Registrations::closed);
        registrations.counter(ClientMetric.LEASES_LOST, Tags.empty(), Registrations::lost);
        registrations.counter(ClientMetric.RE_REGISTRATIONS, Tags.empty(), Registrations::reRegistered);

        StatsSection<Watches> watches = new StatsSection<>(ClientStats::watches);
        watches.gauge(ClientMetric.WATCHES, state("connecting"), Watches::connecting);
        watches.gauge(ClientMetric.WATCHES, state("following"), Watches::following);

        StatsSection<Views> views = new StatsSection<>(ClientStats::views);
        views.gauge(ClientMetric.VIEWS, state("connecting"), Views::connecting);
        views.gauge(ClientMetric.VIEWS, state("following"), Views::following);
        views.gauge(ClientMetric.VIEWS, state("rejected"), Views::rejected);
        views.gauge(ClientMetric.VIEW_SOURCES, source("none"), Views::none);
        views.gauge(ClientMetric.VIEW_SOURCES, source("registry"), Views::registry);
        views.gauge(ClientMetric.VIEW_SOURCES, source("kept"), Views::kept);
        views.gauge(ClientMetric.VIEW_SOURCES, source("cache"), Views::cache);
        views.gauge(ClientMetric.VIEW_SOURCES, source("fallback"), Views::fallback);
        meters.age(
                ClientMetric.VIEWS_OLDEST_AGE, client -> client.stats().views().oldestAge());

        StatsSection<Streams> streams = new StatsSection<>(ClientStats::streams);
        streams.counter(ClientMetric.STREAMS, Tags.empty(), Streams::opened);
        streams.counter(ClientMetric.RECONNECTS, Tags.empty(), Streams::reconnects);
        streams.counter(ClientMetric.RESYNCS, Tags.empty(), Streams::resyncs);
    }

    void bindMethod(String method) {
        StatsSection<Calls> calls =
                new StatsSection<>(stats -> Objects.requireNonNull(stats.calls().get(method), method));
        calls.counter(ClientMetric.ATTEMPTS, Tags.of("method", method), Calls::attempts);
        calls.counter(ClientMetric.RETRIES, Tags.of("method", method), Calls::retries);
    }

    private static Tags outcome(String outcome) {
        return Tags.of("outcome", outcome);
    }

    private static Tags state(String state) {
        return Tags.of("state", state);
    }

    private static Tags source(String source) {
        return Tags.of("source", source);
    }

    private final class StatsSection<P> {
        private final Function<ClientStats, P> part;

        StatsSection(Function<ClientStats, P> part) {
            this.part = part;
        }

        void counter(ClientMetric metric, Tags tags, ToLongFunction<P> number) {
            meters.counter(metric, tags, client -> number.applyAsLong(part.apply(client.stats())));
        }

        void gauge(ClientMetric metric, Tags tags, ToLongFunction<P> number) {
            meters.gauge(metric, tags, client -> number.applyAsLong(part.apply(client.stats())));
        }
    }
}
