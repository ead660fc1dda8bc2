package io.serviceregistry.client.internal.channel;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks nodes whose host name cannot be resolved. Logs once when resolution starts to fail and once when it recovers.
 *
 * <p>gRPC would log a warning with a stack trace on every attempt, bypassing the application's logger. It is therefore given an unresolved
 * placeholder address: calls still fail fast, and each call triggers a new lookup. Thread-safe.
 */
final class UnresolvedHostTracker {

    private static final ClientLog log = ClientLog.of(UnresolvedHostTracker.class);

    /** A placeholder without an IP address, so that no connection is ever attempted. */
    private static final List<EquivalentAddressGroup> UNRESOLVED_ADDRESS =
            List.of(new EquivalentAddressGroup(InetSocketAddress.createUnresolved("nowhere.invalid", 1)));

    private static final int MAX_NAMES = 256; // bounds the names taken from responses

    private final Map<String, Status> failures = new ConcurrentHashMap<>();

    /** Wraps the name resolvers of a node so that their failures are recorded here instead of being reported to gRPC. */
    NameResolver.Factory wrap(NameResolver.Factory resolvers, NodeAddress node) {
        return new NameResolver.Factory() {
            @Override
            public NameResolver newNameResolver(URI target, NameResolver.Args args) {
                return new QuietResolver(resolvers.newNameResolver(target, args), node.toString());
            }

            @Override
            public String getDefaultScheme() {
                return resolvers.getDefaultScheme();
            }
        };
    }

    /** Returns the recorded lookup failure if an unresolved host caused {@code status}, or else {@code status} itself. */
    Status explain(Status status, String address) {
        return status.getCause() instanceof UnresolvedAddressException
                ? failures.getOrDefault(NodeAddress.of(address).toString(), status)
                : status;
    }

    private void recordSuccess(String node) {
        if (failures.remove(node) != null) {
            log.info("The host of {} can be resolved again", node);
        }
    }

    private void recordFailure(String node, Status error) {
        if (failures.size() >= MAX_NAMES) {
            failures.clear();
        }
        if (failures.put(node, error) == null) {
            log.warn("{}; retrying on every call", error.getDescription());
        }
    }

    private final class QuietResolver extends NameResolver {
        private final NameResolver resolver;
        private final String node;

        QuietResolver(NameResolver resolver, String node) {
            this.resolver = resolver;
            this.node = node;
        }

        @Override
        public void start(Listener2 channel) {
            resolver.start(new Listener2() {
                @Override
                public void onResult(ResolutionResult result) {
                    recordSuccess(node);
                    channel.onResult(result);
                }

                @Override
                @SuppressWarnings("deprecation") // the replacement is missing from the oldest supported gRPC
                public void onError(Status error) {
                    recordFailure(node, error);
                    channel.onResult(ResolutionResult.newBuilder()
                            .setAddresses(UNRESOLVED_ADDRESS)
                            .build());
                }
            });
        }

        @Override
        public String getServiceAuthority() {
            return resolver.getServiceAuthority();
        }

        @Override
        public void refresh() {
            resolver.refresh();
        }

        @Override
        public void shutdown() {
            resolver.shutdown();
        }
    }
}
