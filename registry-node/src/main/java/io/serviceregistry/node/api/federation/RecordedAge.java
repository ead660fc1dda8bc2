package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.cluster.ViewFreshness;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogOrigin;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** The age that a view had at a monotonic time. It bounds the age of that view after the catalog has changed. */
record RecordedAge(OptionalLong ageMillis, long atNanos) {
    static RecordedAge of(AuthorizedReadView from, Clock clock) {
        return new RecordedAge(from.ageMillis(), clock.monotonicNanos());
    }

    /** Returns a view with the age and the staleness that the recorded view has now. */
    AuthorizedReadView applyTo(AuthorizedReadView from, Duration staleAfter, Clock clock) {
        if (ageMillis.isEmpty()) {
            return from;
        }
        long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - atNanos + 999_999);
        long age = Math.min(ageMillis.getAsLong() + elapsedMillis, ViewFreshness.UNKNOWN_AGE_MILLIS);
        CatalogOrigin origin = from.origin();
        boolean stale = !origin.isLocal() && (origin.stale() || age > staleAfter.toMillis());
        return new AuthorizedReadView(
                from.view(),
                OptionalLong.of(age),
                from.permissions(),
                new CatalogOrigin(origin.remoteName(), origin.clusterId(), stale));
    }
}
