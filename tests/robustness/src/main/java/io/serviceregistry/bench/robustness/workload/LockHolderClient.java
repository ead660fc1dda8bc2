package io.serviceregistry.bench.robustness.workload;

import com.google.protobuf.ByteString;
import io.serviceregistry.bench.robustness.checker.FencedCounterChecker;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.AcquireLockResponse;
import io.serviceregistry.proto.v1.CloseSessionRequest;
import io.serviceregistry.proto.v1.GetKeyRequest;
import io.serviceregistry.proto.v1.GetKeyResponse;
import io.serviceregistry.proto.v1.GetLockRequest;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.OpenSessionResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.ReleaseLockRequest;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.RenewalStatus;
import io.serviceregistry.proto.v1.TransactRequest;
import io.serviceregistry.proto.v1.WatchKeysRequest;
import io.serviceregistry.proto.v1.WatchKeysResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A sequential client that competes for one lock, and records its operations in the history. As the holder, it reads a counter and writes
 * the next value, on the condition that it still holds the lock. It sometimes pauses between the read and the write for longer than its
 * TTL, and then writes all the same. While it waits, it reads the lock and watches the keys.
 */
public final class LockHolderClient {
    private static final String LOCK = "contended";
    private static final long TTL_MILLIS = 1_000;
    private static final long RENEWAL_NANOS = TimeUnit.MILLISECONDS.toNanos(TTL_MILLIS / 4);
    private static final long WAIT_MILLIS = 150;
    private static final long MAX_THINK_MILLIS = 150;
    private static final int PAUSE_ONE_IN = 8;
    private static final long NO_SESSION = 0;

    private final int number;
    private final RecordingClient client;
    private final RandomGenerator random;
    private long session = NO_SESSION;
    private long renewedNanos;
    private long usedToken;
    private long watchedRevision = 1;

    public LockHolderClient(int number, List<SingleNodeClient> nodes, HistoryRecorder history, RandomGenerator random) {
        this.number = number;
        this.client = new RecordingClient(number, nodes, history, random);
        this.random = random;
    }

    /** Stops the client after its current turn. Its session is left to expire. */
    public void stop() {
        client.stop();
    }

    /** Competes for the lock until stopped, but only while {@code enabled} is true. */
    public void run(BooleanSupplier enabled) {
        while (!client.isStopping()) {
            sleep(random.nextLong(MAX_THINK_MILLIS));
            if (enabled.getAsBoolean() && client.hasNodeInUse() && keepSessionOpen()) {
                compete();
            }
        }
    }

    /** Opens or renews the session if necessary, and returns false if there is none. */
    private boolean keepSessionOpen() {
        long nowNanos = System.nanoTime();
        if (session == NO_SESSION) {
            var request = OpenSessionRequest.newBuilder()
                    .setRequestId(client.nextId())
                    .setName(LOCK)
                    .setTtlMillis(TTL_MILLIS);
            OpenSessionResponse opened = client.perform(LockServiceGrpc.getOpenSessionMethod(), request.build());
            session = opened == null ? NO_SESSION : opened.getSession().getId();
            renewedNanos = nowNanos;
        } else if (nowNanos - renewedNanos >= RENEWAL_NANOS) {
            RenewResponse renewed = client.perform(
                    RegistrationServiceGrpc.getRenewMethod(),
                    RenewRequest.newBuilder().addLeaseIds(session).build());
            if (renewed != null) {
                session = renewed.getRenewals(0).getStatus() == RenewalStatus.RENEWAL_STATUS_RENEWED
                        ? session
                        : NO_SESSION;
                renewedNanos = nowNanos;
            }
        }
        return session != NO_SESSION;
    }

    private void compete() {
        var request = AcquireLockRequest.newBuilder()
                .setRequestId(client.nextId())
                .setName(LOCK)
                .setSessionId(session)
                .setValue("client " + number)
                .setWaitMillis(random.nextInt(10) == 0 ? 0 : WAIT_MILLIS);
        AcquireLockResponse response = client.perform(LockServiceGrpc.getAcquireLockMethod(), request.build());
        if (response == null || !response.getAcquired()) {
            observe();
            return;
        }
        // One write per token: an abandoned write may still be applied while the lock is held, and would undo a second
        // increment.
        if (response.getToken() != usedToken) {
            usedToken = response.getToken();
            increment(usedToken);
        }
        release();
    }

    private void observe() {
        switch (random.nextInt(4)) {
            case 0 ->
                client.perform(
                        LockServiceGrpc.getGetLockMethod(),
                        GetLockRequest.newBuilder().setName(LOCK).build());
            case 1 -> {
                var request = WatchKeysRequest.newBuilder()
                        .setAfterRevision(watchedRevision)
                        .setWaitMillis(WAIT_MILLIS / 2);
                WatchKeysResponse changes = client.perform(KeyValueServiceGrpc.getWatchKeysMethod(), request.build());
                watchedRevision = changes == null ? watchedRevision : changes.getRevision();
            }
            default -> {}
        }
    }

    private void increment(long token) {
        GetKeyResponse read = client.perform(
                KeyValueServiceGrpc.getGetKeyMethod(),
                GetKeyRequest.newBuilder().setKey(FencedCounterChecker.KEY).build());
        if (read == null) {
            return;
        }
        if (random.nextInt(PAUSE_ONE_IN) == 0) {
            sleep(random.nextLong(TTL_MILLIS * 3 / 4, TTL_MILLIS * 5 / 2));
        }
        TransactRequest.Builder request = TransactRequest.newBuilder().setRequestId(client.nextId());
        request.addConditionsBuilder().setLock(LOCK).setToken(token);
        request.addWritesBuilder()
                .setKey(FencedCounterChecker.KEY)
                .setFlags(read.getEntry().getFlags() + 1);
        if (random.nextInt(4)
                == 0) { // rarely, because the write then also fails if the session has ended, whatever its token
            request.addWritesBuilder()
                    .setKey("holders/" + number)
                    .setValue(ByteString.copyFromUtf8("token " + token))
                    .setSessionId(session);
        }
        client.perform(KeyValueServiceGrpc.getTransactMethod(), request.build());
    }

    private void release() {
        if (random.nextInt(5) == 0) {
            var request = CloseSessionRequest.newBuilder()
                    .setRequestId(client.nextId())
                    .setSessionId(session);
            client.perform(LockServiceGrpc.getCloseSessionMethod(), request.build());
            session = NO_SESSION;
        } else {
            var request = ReleaseLockRequest.newBuilder()
                    .setRequestId(client.nextId())
                    .setName(LOCK)
                    .setSessionId(session);
            client.perform(LockServiceGrpc.getReleaseLockMethod(), request.build());
        }
    }

    private static void sleep(long millis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }
}
