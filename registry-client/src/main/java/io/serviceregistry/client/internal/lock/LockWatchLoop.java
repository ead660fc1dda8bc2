package io.serviceregistry.client.internal.lock;

import io.serviceregistry.client.internal.call.BackgroundLoop;
import io.serviceregistry.client.internal.call.BlockingCalls;
import io.serviceregistry.client.internal.call.CallRetrySafety;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.route.HomeRouter;
import io.serviceregistry.client.lock.LockHolder;
import io.serviceregistry.client.lock.LockWatch;
import io.serviceregistry.proto.v1.HeldLock;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.WatchLockRequest;
import io.serviceregistry.proto.v1.WatchLockResponse;
import java.util.Optional;

/** Follows the holder of a lock by long polling. Thread-safe. */
final class LockWatchLoop implements LockWatch {
    private final HomeRouter router;
    private final WatchLockRequest request;
    private final Listener listener;
    private final BackgroundLoop loop;
    private volatile HeldLock known; // the default instance, whose revision is 0, if the lock is free
    private boolean reported; // confined to the loop's thread

    LockWatchLoop(CoordinationContext context, String namespace, String name, HeldLock initial, Listener listener) {
        this.router = context.router();
        this.request = WatchLockRequest.newBuilder()
                .setNamespace(namespace)
                .setName(name)
                .setWaitMillis(RegistryRpcs.WATCH_POLL_MILLIS)
                .build();
        this.known = initial;
        this.listener = listener;
        this.loop = context.loops().newLoop("the watch of lock " + namespace + '/' + name);
    }

    LockWatchLoop start() {
        loop.start(this::step, listener::failed);
        return this;
    }

    @Override
    public Optional<LockHolder> holder() {
        return RemoteLockClient.holder(known);
    }

    @Override
    public void close() {
        loop.close();
    }

    private void step() {
        if (!reported) {
            reported = true;
            loop.notifyListener(() -> listener.changed(holder()));
            return;
        }
        long revision = known.getModifiedRevision();
        long sessionId = known.getSessionId(); // another home may have the same revision
        var poll = router.call(
                request.getNamespace(),
                calls -> calls.longPoll(
                        LockServiceGrpc.getWatchLockMethod(),
                        request.toBuilder().setKnownRevision(revision).build(),
                        CallRetrySafety.READ,
                        request.getWaitMillis(),
                        WatchLockResponse::getHeader));
        BlockingCalls.joinUnless(poll, loop.stopRequested()).ifPresent(response -> known = response.getLock());
        reported = known.getModifiedRevision() == revision && known.getSessionId() == sessionId;
    }
}
