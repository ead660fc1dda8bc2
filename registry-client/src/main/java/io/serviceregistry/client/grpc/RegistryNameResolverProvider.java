package io.serviceregistry.client.grpc;

import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.LastKnownHostResolver;
import java.net.InetAddress;
import java.net.URI;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC name resolver provider that resolves {@code registry:} targets to the instances of a service.
 *
 * <pre>{@code
 * NameResolverRegistry.getDefaultRegistry().register(RegistryNameResolverProvider.of(client));
 * ManagedChannel channel = NettyChannelBuilder.forTarget("registry:///payment").usePlaintext().build();
 * }</pre>
 *
 * <p>A target is {@code registry:///service} or {@code registry:///namespace/service}. Each channel has a live view of its service: its
 * addresses change as soon as the instances do, and are retained while the registry is unreachable. While there is no address, calls fail
 * with UNAVAILABLE and the reason, and wait-for-ready calls wait.
 *
 * <p>The suffix {@code ?cluster=west} selects a remote cluster. {@code ?failover} or {@code ?failover&min-healthy=3} requests
 * {@linkplain io.serviceregistry.client.ClusterChoice#failover failover}.
 *
 * <p>A channel keeps its own service config. If it names no load balancing policy, it uses {@link ResolverOptions#policy}.
 *
 * <p>If the last instance is deregistered or an operator takes all instances out of service, the channel disconnects from them immediately.
 *
 * <p>The provider does not own the client. Closing the client removes the provider from the default {@link NameResolverRegistry}, so
 * that the provider of another client can serve the scheme. Existing channels keep their last addresses until they go idle, and then their
 * calls fail.
 *
 * <p>This class is thread-safe.
 */
public final class RegistryNameResolverProvider extends NameResolverProvider {

    private static final int PRIORITY = 5; // gRPC's default; no other provider handles this scheme

    private static final DefaultPolicyProvider POLICIES =
            DefaultPolicyProvider.registerIn(LoadBalancerRegistry.getDefaultRegistry());

    private final RegistryClient client;
    private final ResolverOptions options;
    /** The last resolved addresses of each host. Shared by all channels, because a channel gets a new resolver after being idle. */
    private final LastKnownHostResolver hosts = new LastKnownHostResolver(InetAddress::getAllByName);

    private RegistryNameResolverProvider(RegistryClient client, ResolverOptions options) {
        this.client = client;
        this.options = options;
    }

    /** Returns a provider that resolves targets through the given client, with {@link ResolverOptions#DEFAULT}. */
    public static RegistryNameResolverProvider of(RegistryClient client) {
        return of(client, ResolverOptions.DEFAULT);
    }

    /** Returns a provider that resolves targets through the given client, with the given options. */
    public static RegistryNameResolverProvider of(RegistryClient client, ResolverOptions options) {
        RegistryNameResolverProvider provider = new RegistryNameResolverProvider(
                Objects.requireNonNull(client, "client"), Objects.requireNonNull(options, "options"));
        client.onClose(() -> NameResolverRegistry.getDefaultRegistry().deregister(provider));
        return provider;
    }

    @Override
    public String getDefaultScheme() {
        return RegistryTarget.SCHEME;
    }

    /**
     * Returns a resolver for a {@code registry:} target, or null if the target has another scheme.
     *
     * @throws IllegalArgumentException if the target has the scheme {@code registry} but is malformed, or if the policy is unknown
     */
    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        if (!RegistryTarget.SCHEME.equals(target.getScheme())) {
            return null;
        }
        POLICIES.setDefault(args, options.policy());
        return new RegistryNameResolver(client, RegistryTarget.parse(target), options, args, hosts::addresses);
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
    }
}
