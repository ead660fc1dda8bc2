package io.serviceregistry.node.raft;

import io.serviceregistry.node.config.Address;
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
final class MemberResolver extends NameResolver {
    private final MemberNames names;
    private final String memberId;
    private final Executor mayBlock;
    private final SynchronizationContext oneAtATime;
    private @Nullable Listener2 channel;
    private @Nullable String followed;
    private @Nullable Object underWay;

    MemberResolver(MemberNames names, String memberId, Args args) {
        this.names = names;
        this.memberId = memberId;
        this.mayBlock = args.getOffloadExecutor();
        this.oneAtATime = args.getSynchronizationContext();
    }

    @Override
    public String getServiceAuthority() {
        return memberId;
    }

    @Override
    public void start(Listener2 listener) {
        channel = listener;
        follow();
    }

    /** Resolves the address again. Called by gRPC when a connection is lost or cannot be established. */
    @Override
    public void refresh() {
        if (underWay == null) {
            followed = null;
            follow();
        }
    }

    @Override
    public void shutdown() {
        channel = null;
        names.ended(this);
    }

    /** Resolves the address again if the member has moved. Thread-safe. */
    void look() {
        oneAtATime.execute(this::follow);
    }

    private void follow() {
        if (channel == null) {
            return;
        }
        Optional<String> now = names.address(memberId);
        if (now.isEmpty()) {
            followed = null;
            underWay = null;
            tell(StatusOr.fromStatus(unavailable("the address of " + memberId + " is unknown")));
        } else if (!now.get().equals(followed)) {
            followed = now.get();
            begin(now.get());
        }
    }

    /** Starts an asynchronous lookup. Its result is discarded if the member moves in the meantime. */
    private void begin(String address) {
        Object thisOne = new Object();
        underWay = thisOne;
        try {
            mayBlock.execute(() -> end(thisOne, lookUp(address)));
        } catch (RuntimeException | Error e) { // a pool that cannot start a thread throws an Error
            end(thisOne, lastFound(address, e));
        }
    }

    private void end(Object thisOne, StatusOr<List<EquivalentAddressGroup>> found) {
        oneAtATime.execute(() -> {
            if (underWay == thisOne) {
                underWay = null;
                tell(found);
            }
        });
    }

    private void tell(StatusOr<List<EquivalentAddressGroup>> found) {
        if (channel != null) {
            channel.onResult2(
                    ResolutionResult.newBuilder().setAddressesOrError(found).build());
        }
    }

    private static StatusOr<List<EquivalentAddressGroup>> lookUp(String address) {
        try {
            return StatusOr.fromValue(groups(Address.parse("raft", address).lookUp()));
        } catch (UnknownHostException | RuntimeException | Error e) {
            return notFound(address, e);
        }
    }

    private static StatusOr<List<EquivalentAddressGroup>> lastFound(String address, Throwable whyNotNow) {
        List<InetSocketAddress> last = Address.parse("raft", address).lastFound();
        return last.isEmpty() ? notFound(address, whyNotNow) : StatusOr.fromValue(groups(last));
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
