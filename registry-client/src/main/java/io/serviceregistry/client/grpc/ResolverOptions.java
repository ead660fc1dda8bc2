package io.serviceregistry.client.grpc;

import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.balance.PanicRule;
import io.serviceregistry.client.balance.Stage;
import io.serviceregistry.client.balance.ZonePreference;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * The immutable options of the {@code registry:} name resolver. Start with {@link #DEFAULT} and change it with the {@code with} methods.
 *
 * @param endpoint the name of the endpoint to call. If an instance has none of that name, its first endpoint with the scheme {@code grpc}
 *     is used, or else its first endpoint
 * @param health the stage that selects instances by health. The default keeps the healthy ones or, if there are none, all that might
 *     respond
 * @param zone the zone to prefer; none by default
 * @param view customizes the query of each service, for example with a selector, a cache directory or fallback addresses
 * @param policy the gRPC load balancing policy of the channels that name none themselves. If empty, they use gRPC's default,
 *     pick_first, which sends all calls to one instance
 */
public record ResolverOptions(
        String endpoint, Stage health, ZonePreference zone, UnaryOperator<ViewQuery> view, String policy) {

    /** The name of the default gRPC load balancing policy: weighted round robin with warm-up and outlier ejection. */
    public static final String WEIGHTED_POLICY = "registry_weighted";

    /** The default options: {@link #WEIGHTED_POLICY} over the healthy instances of all zones. */
    public static final ResolverOptions DEFAULT = new ResolverOptions(
            "grpc", PanicRule.DEFAULT, ZonePreference.of(""), UnaryOperator.identity(), WEIGHTED_POLICY);

    public ResolverOptions {
        Objects.requireNonNull(endpoint, "endpoint");
        Objects.requireNonNull(health, "health");
        Objects.requireNonNull(zone, "zone");
        Objects.requireNonNull(view, "view");
        Objects.requireNonNull(policy, "policy");
    }

    /** Returns a copy of these options that calls the endpoint with the given name. */
    public ResolverOptions withEndpoint(String endpoint) {
        return new ResolverOptions(endpoint, health, zone, view, policy);
    }

    /** Returns a copy of these options with the given stage for selecting instances by health. */
    public ResolverOptions withHealth(Stage health) {
        return new ResolverOptions(endpoint, health, zone, view, policy);
    }

    /** Returns a copy of these options that prefers the given zone while it has a healthy instance. */
    public ResolverOptions withZone(String zone) {
        return withZone(ZonePreference.of(zone));
    }

    /** Returns a copy of these options with the given zone preference. */
    public ResolverOptions withZone(ZonePreference zone) {
        return new ResolverOptions(endpoint, health, zone, view, policy);
    }

    /** Returns a copy of these options that applies the given function to the view query of each service. */
    public ResolverOptions withView(UnaryOperator<ViewQuery> view) {
        return new ResolverOptions(endpoint, health, zone, view, policy);
    }

    /** Returns a copy of these options with the given gRPC load balancing policy for the channels that name none themselves. */
    public ResolverOptions withPolicy(String policy) {
        return new ResolverOptions(endpoint, health, zone, view, policy);
    }
}
