package io.serviceregistry.client.internal;

import io.serviceregistry.client.ClientStats;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.ServiceSnapshot.Source;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.internal.lease.AutoRenewedRegistration;
import io.serviceregistry.client.internal.lease.LeaseCounters;
import io.serviceregistry.client.internal.view.LiveServiceView;
import io.serviceregistry.client.internal.watch.ReconnectingWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts a client's open registrations, watches and views by state. Closed ones that have not been removed yet are excluded. */
final class OpenHandleCounters {

    private OpenHandleCounters() {}

    static ClientStats.Registrations registrations(Collection<AutoRenewedRegistration> all, LeaseCounters counts) {
        List<RegistrationState> states =
                all.stream().map(each -> each.state().current()).toList();
        return counts.registrations(
                count(states, RegistrationState.Registering.class),
                count(states, RegistrationState.Registered.class),
                count(states, RegistrationState.Unreachable.class),
                count(states, RegistrationState.Fenced.class));
    }

    static ClientStats.Watches watches(Collection<ReconnectingWatch> all) {
        List<WatchState> states = all.stream().map(ReconnectingWatch::state).toList();
        return new ClientStats.Watches(
                count(states, WatchState.Connecting.class), count(states, WatchState.Following.class));
    }

    static ClientStats.Views views(Collection<LiveServiceView> all) {
        List<WatchState> states = new ArrayList<>();
        Map<Source, Long> sources = new EnumMap<>(Source.class);
        List<Duration> ages = new ArrayList<>();
        for (LiveServiceView each : all) {
            WatchState state = each.watch().state();
            if (!(state instanceof WatchState.Closed)) {
                states.add(state);
                sources.merge(each.current().source(), 1L, Long::sum);
                each.age().ifPresent(ages::add);
            }
        }
        return new ClientStats.Views(
                count(states, WatchState.Connecting.class),
                count(states, WatchState.Following.class),
                count(states, WatchState.Rejected.class),
                sources.getOrDefault(Source.NONE, 0L),
                sources.getOrDefault(Source.REGISTRY, 0L),
                sources.getOrDefault(Source.KEPT, 0L),
                sources.getOrDefault(Source.CACHE, 0L),
                sources.getOrDefault(Source.FALLBACK, 0L),
                ages.isEmpty() ? null : Collections.max(ages));
    }

    private static long count(List<?> states, Class<?> type) {
        return states.stream().filter(type::isInstance).count();
    }
}
