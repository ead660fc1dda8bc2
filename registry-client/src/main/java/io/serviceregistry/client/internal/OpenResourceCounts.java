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
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Counts a client's open registrations, watches and views by state. Closed ones that have not been removed yet are excluded. */
final class OpenResourceCounts {

    private OpenResourceCounts() {}

    static ClientStats.Registrations registrations(Collection<AutoRenewedRegistration> all, LeaseCounters counts) {
        long registering = 0;
        long registered = 0;
        long unreachable = 0;
        for (AutoRenewedRegistration each : all) {
            RegistrationState state = each.state().current();
            if (state instanceof RegistrationState.Registering) {
                registering++;
            } else if (state instanceof RegistrationState.Registered) {
                registered++;
            } else if (state instanceof RegistrationState.Unreachable) {
                unreachable++;
            }
        }
        return counts.registrations(registering, registered, unreachable);
    }

    static ClientStats.Watches watches(Collection<ReconnectingWatch> all) {
        long connecting = 0;
        long following = 0;
        for (ReconnectingWatch each : all) {
            WatchState state = each.state();
            if (state instanceof WatchState.Connecting) {
                connecting++;
            } else if (state instanceof WatchState.Following) {
                following++;
            }
        }
        return new ClientStats.Watches(connecting, following);
    }

    static ClientStats.Views views(Collection<LiveServiceView> all) {
        long connecting = 0;
        long following = 0;
        long rejected = 0;
        Map<Source, Long> sources = new EnumMap<>(Source.class);
        Duration oldest = null;
        for (LiveServiceView each : all) {
            WatchState state = each.watch().state();
            if (state instanceof WatchState.Closed) {
                continue;
            }
            if (state instanceof WatchState.Connecting) {
                connecting++;
            } else if (state instanceof WatchState.Following) {
                following++;
            } else {
                rejected++;
            }
            sources.merge(each.current().source(), 1L, Long::sum);
            oldest = older(oldest, each.age().orElse(null));
        }
        return new ClientStats.Views(
                connecting,
                following,
                rejected,
                sources.getOrDefault(Source.NONE, 0L),
                sources.getOrDefault(Source.REGISTRY, 0L),
                sources.getOrDefault(Source.KEPT, 0L),
                sources.getOrDefault(Source.CACHE, 0L),
                sources.getOrDefault(Source.FALLBACK, 0L),
                oldest);
    }

    private static @Nullable Duration older(@Nullable Duration one, @Nullable Duration other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return one.compareTo(other) >= 0 ? one : other;
    }
}
