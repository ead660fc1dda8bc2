package io.serviceregistry.node.raft.transport;

import io.serviceregistry.node.config.value.HostPort;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.apache.ratis.thirdparty.io.grpc.SynchronizationContext;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the address of one member for one gRPC channel, and again whenever the member moves. Unless documented as thread-safe, methods
 * are called only by gRPC, one at a time.
 *
 * <p>Uses the system resolver, because gRPC's own parses addresses with {@link java.net.URI}, which rejects container host names such as
 * {@code registry_n1:7601}.
 */
final class MemberNameResolver extends NameResolver {
    private final MemberResolverProvider names;
    private final String memberId;
    private final Executor blockingExecutor;
    private final SynchronizationContext syncContext;
    private @Nullable Listener2 channel;
    private @Nullable String resolvedAddress;
    private @Nullable Object pendingLookup;

    MemberNameResolver(MemberResolverProvider names, String memberId, Args args) {
        this.names = names;
        this.memberId = memberId;
        this.blockingExecutor = args.getOffloadExecutor();
        this.syncContext = args.getSynchronizationContext();
    }

    @Override
    public String getServiceAuthority() {
        return memberId;
    }

    @Override
    public void start(Listener2 listener) {
        channel = listener;
        resolveIfChanged();
    }

    /** Resolves the address again. Called by gRPC when a connection is lost or cannot be established. */
    @Override
    public void refresh() {
        if (pendingLookup == null) {
            resolvedAddress = null;
            resolveIfChanged();
        }
    }

    @Override
    public void shutdown() {
        channel = null;
        names.unregister(this);
    }

    /** Resolves the address again if the member has moved. Thread-safe. */
    void checkAddress() {
        syncContext.execute(this::resolveIfChanged);
    }

    private void resolveIfChanged() {
        if (channel == null) {
            return;
        }
        Optional<String> now = names.address(memberId);
        if (now.isEmpty()) {
            resolvedAddress = null;
            pendingLookup = null;
            publish(StatusOr.fromStatus(unavailable("the address of " + memberId + " is unknown")));
        } else if (!now.get().equals(resolvedAddress)) {
            resolvedAddress = now.get();
            startLookup(now.get());
        }
    }

    /** Starts an asynchronous lookup. Its result is discarded if the member moves in the meantime. */
    private void startLookup(String address) {
        Object lookup = new Object();
        pendingLookup = lookup;
        try {
            blockingExecutor.execute(() -> finishLookup(lookup, lookUp(address)));
        } catch (RuntimeException | Error e) { // a pool that cannot start a thread throws an Error
            finishLookup(lookup, lastFound(address, e));
        }
    }

    private void finishLookup(Object lookup, StatusOr<List<EquivalentAddressGroup>> found) {
        syncContext.execute(() -> {
            if (pendingLookup == lookup) {
                pendingLookup = null;
                publish(found);
            }
        });
    }

    private void publish(StatusOr<List<EquivalentAddressGroup>> found) {
        if (channel != null) {
            channel.onResult2(
                    ResolutionResult.newBuilder().setAddressesOrError(found).build());
        }
    }

    private static StatusOr<List<EquivalentAddressGroup>> lookUp(String address) {
        try {
            return StatusOr.fromValue(groups(HostPort.parse("raft", address).resolve()));
        } catch (UnknownHostException | RuntimeException | Error e) {
            return notFound(address, e);
        }
    }

    private static StatusOr<List<EquivalentAddressGroup>> lastFound(String address, Throwable failure) {
        List<InetSocketAddress> last = HostPort.parse("raft", address).lastResolved();
        return last.isEmpty() ? notFound(address, failure) : StatusOr.fromValue(groups(last));
    }

    private static List<EquivalentAddressGroup> groups(List<InetSocketAddress> found) {
        return found.stream().map(EquivalentAddressGroup::new).toList();
    }

    private static StatusOr<List<EquivalentAddressGroup>> notFound(String address, Throwable why) {
        return StatusOr.fromStatus(unavailable("the host of " + address + " cannot be looked up: " + why.getMessage()));
    }

    private static Status unavailable(String why) {
        return Status.UNAVAILABLE.withDescription(why);
    }
}
