package io.serviceregistry.client.grpc;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolver;
import io.grpc.NameResolver.ConfigOrError;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives {@link ResolverOptions#policy} to the {@code registry:} channels that name no load balancing policy themselves.
 *
 * <p>A resolver can select a policy only with a service config, which would replace the channel's own, including its deadlines and retries.
 * This provider therefore overrides gRPC's default policy, pick_first, in the {@link LoadBalancerRegistry}. Every other channel gets the
 * balancer of the original provider, without a wrapper. Thread-safe.
 */
final class DefaultPolicyProvider extends LoadBalancerProvider {
    private static final String PICK_FIRST = "pick_first";

    private record Policy(
            LoadBalancerProvider provider, @Nullable Object config) {}

    private final LoadBalancerRegistry registry;
    private final @Nullable LoadBalancerProvider pickFirst; // null if a merged jar has lost the service file of gRPC

    /** The synchronization context identifies a channel, because its resolvers and its balancers share it. */
    private final Map<SynchronizationContext, Policy> policies = Collections.synchronizedMap(new WeakHashMap<>());

    private DefaultPolicyProvider(LoadBalancerRegistry registry) {
        this.registry = registry;
        this.pickFirst = registry.getProvider(PICK_FIRST);
    }

    /** Registers the registry's policy and this provider. A service file would be lost in an application that merges its jars. */
    static DefaultPolicyProvider registerIn(LoadBalancerRegistry registry) {
        DefaultPolicyProvider provider = new DefaultPolicyProvider(registry);
        registry.register(new RegistryLoadBalancer.Provider());
        registry.register(provider);
        return provider;
    }

    /**
     * Sets the default policy of a channel. An empty name keeps the default of gRPC.
     *
     * @throws IllegalArgumentException if the policy is unknown, or requires a configuration
     */
    void setDefault(NameResolver.Args channel, String name) {
        if (name.isEmpty() || name.equals(PICK_FIRST)) {
            return;
        }
        LoadBalancerProvider provider = registry.getProvider(name);
        if (provider == null) {
            throw new IllegalArgumentException("policy: " + name + " (expected: one in gRPC's LoadBalancerRegistry)");
        }
        ConfigOrError parsed = provider.parseLoadBalancingPolicyConfig(Map.of());
        if (parsed.getError() != null) {
            throw new IllegalArgumentException("policy: " + name + " (expected: one that needs no configuration)");
        }
        policies.put(channel.getSynchronizationContext(), new Policy(provider, parsed.getConfig()));
    }

    @Override
    public LoadBalancer newLoadBalancer(LoadBalancer.Helper channel) {
        // gRPC creates a resolver before each balancer. A further call is from a policy that builds on pick_first.
        Policy policy = policies.remove(channel.getSynchronizationContext());
        return policy == null ? pickFirst().newLoadBalancer(channel) : new DefaultBalancer(channel, policy);
    }

    @Override
    public ConfigOrError parseLoadBalancingPolicyConfig(Map<String, ?> config) {
        return pickFirst().parseLoadBalancingPolicyConfig(config);
    }

    @Override
    public boolean isAvailable() {
        return true;
    }

    @Override
    public int getPriority() {
        return pickFirst == null ? 0 : pickFirst.getPriority() + 1;
    }

    @Override
    public String getPolicyName() {
        return PICK_FIRST;
    }

    private LoadBalancerProvider pickFirst() {
        if (pickFirst == null) {
            throw new IllegalStateException(
                    "gRPC has no policy pick_first; merge the files META-INF/services/io.grpc.LoadBalancerProvider");
        }
        return pickFirst;
    }

    /** Runs the default policy, unless the service config names pick_first. Confined to the channel's synchronization context. */
    private final class DefaultBalancer extends LoadBalancer {
        private final Helper channel;
        private final @Nullable Object defaultConfig;
        private LoadBalancer delegate;
        private boolean usesPickFirst;

        DefaultBalancer(Helper channel, Policy policy) {
            this.channel = channel;
            this.defaultConfig = policy.config();
            this.delegate = policy.provider().newLoadBalancer(channel);
        }

        @Override
        public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
            // gRPC passes a configuration only to a policy that the service config names.
            if (!usesPickFirst && resolved.getLoadBalancingPolicyConfig() != null) {
                usesPickFirst = true;
                delegate.shutdown();
                delegate = pickFirst().newLoadBalancer(channel);
            }
            return delegate.acceptResolvedAddresses(
                    usesPickFirst
                            ? resolved
                            : resolved.toBuilder()
                                    .setLoadBalancingPolicyConfig(defaultConfig)
                                    .build());
        }

        @Override
        public void handleNameResolutionError(Status error) {
            delegate.handleNameResolutionError(error);
        }

        @Override
        public void requestConnection() {
            delegate.requestConnection();
        }

        @Override
        public void shutdown() {
            delegate.shutdown();
        }
    }
}
