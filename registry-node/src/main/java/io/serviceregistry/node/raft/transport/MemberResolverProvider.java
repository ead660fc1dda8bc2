package io.serviceregistry.node.raft.transport;

import io.serviceregistry.node.identity.VoterId;
import java.net.URI;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;

/**
 * Resolves member ids to addresses for Ratis' gRPC channels: the new address if a member has moved, otherwise the one in the Raft
 * configuration. Each node in a process registers its own URI scheme. Thread-safe.
 */
public final class MemberResolverProvider extends NameResolverProvider implements AutoCloseable {
    /** The lowest priority, so that gRPC never uses this provider for a target without a scheme. */
    private static final int LOWEST_PRIORITY = 0;

    private final String scheme = "member-" + UUID.randomUUID();
    private final Function<String, Optional<String>> movedTo;
    private final Map<String, String> configured = new ConcurrentHashMap<>();
    private final Set<MemberNameResolver> resolvers = ConcurrentHashMap.newKeySet();

    /**
     * @param movedTo returns the "host:port" of a member that has moved
     */
    public MemberResolverProvider(Function<String, Optional<String>> movedTo) {
        this.movedTo = movedTo;
        NameResolverRegistry.getDefaultRegistry().register(this);
    }

    public String target(String voterId) {
        return scheme + ":///" + VoterId.nodeIdOf(voterId);
    }

    /** Records the members' addresses from the Raft configuration. */
    public void configured(Collection<RaftPeer> peers) {
        peers.forEach(peer -> configured.put(VoterId.nodeIdOf(peer.getId().toString()), peer.getAddress()));
        refreshAll();
    }

    /** Makes all resolvers check whether their member's address has changed. */
    public void refreshAll() {
        resolvers.forEach(MemberNameResolver::checkAddress);
    }

    /** Returns the "host:port" of a member, or empty if it is unknown. */
    Optional<String> address(String memberId) {
        return movedTo.apply(memberId).or(() -> Optional.ofNullable(configured.get(memberId)));
    }

    void unregister(MemberNameResolver resolver) {
        resolvers.remove(resolver);
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        MemberNameResolver resolver =
                new MemberNameResolver(this, target.getPath().substring(1), args);
        resolvers.add(resolver);
        return resolver;
    }

    @Override
    public String getDefaultScheme() {
        return scheme;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return LOWEST_PRIORITY;
    }

    @Override
    public void close() {
        NameResolverRegistry.getDefaultRegistry().deregister(this);
    }
}
