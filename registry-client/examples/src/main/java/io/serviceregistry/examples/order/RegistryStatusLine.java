package io.serviceregistry.examples.order;

import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.WatchState;
import java.time.Clock;
import java.time.Duration;
import java.util.Locale;

/** Formats the state of the registry connection and the staleness of a service view for operators. */
record RegistryStatusLine(ServiceView view, Clock clock) {

    /** Returns the current connection state and view age as one human-readable line. */
    String line() {
        WatchState state = view.state();
        String registry = state instanceof WatchState.Connecting connecting
                ? (state.refusal().isPresent() ? "denying access for " : "unreachable for ")
                        + seconds(Duration.between(connecting.since(), clock.instant()))
                : state instanceof WatchState.Following ? "connected" : "watch closed";
        String source = view.current().source() == ServiceSnapshot.Source.CACHE ? "cached view" : "view";
        return "registry " + registry + ", "
                + view.age().map(old -> source + ' ' + seconds(old) + " old").orElse("no data yet");
    }

    private static String seconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }
}
