package io.serviceregistry.examples.order;

import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.WatchState;
import java.time.Clock;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Formats the state of the registry connection and the staleness of a service view for operators. */
final class RegistryStatusLine {

    private final ServiceView view;
    private final Clock clock;

    RegistryStatusLine(ServiceView view, Clock clock) {
        this.view = view;
        this.clock = clock;
    }

    /** Returns the current connection state and view age as one human-readable line. */
    String line() {
        return line(view.state(), view.current(), view.age());
    }

    private String line(WatchState state, ServiceSnapshot known, Optional<Duration> age) {
        String registry = state instanceof WatchState.Connecting connecting
                ? (state.refusal().isPresent() ? "denying access for " : "unreachable for ")
                        + seconds(Duration.between(connecting.since(), clock.instant()))
                : state instanceof WatchState.Following ? "connected" : "watch closed";
        String source = known.source() == ServiceSnapshot.Source.CACHE ? "cached view" : "view";
        return "registry " + registry + ", "
                + age.map(old -> source + ' ' + seconds(old) + " old").orElse("no data yet");
    }

    private static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }
}
