package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.CloseSessionRequest;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.GetLockRequest;
import io.serviceregistry.proto.v1.HeldLock;
import io.serviceregistry.proto.v1.KeyEntry;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.ListKeysRequest;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.PutKeyRequest;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.WatchKeysRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests locks and keys through an upgrade, a snapshot installation and a rolling restart. */
@LongForm
class LocksAndKeysUpgradeClusterTest {
    private static final String SETTINGS = """
        kv: {enabled: true, max-write-size-per-second: 64MB}
        raft: {snapshot-entries: 100, preserved-log-entries: 100, log-segment-size: 2MB}
        agreement: {interval-entries: 20}
        """ + InProcessCluster.QUICK_STOP;
    private static final String LOCK = "leader";
    private static final ReadOptions LOCAL = ReadOptions.newBuilder()
            .setConsistency(Consistency.CONSISTENCY_LOCAL)
            .build();

    @TempDir
    private Path directory;

    private volatile int levelOfN3 = FeatureLevel.OLDEST_SERVED;
    private InProcessCluster nodes;
    private long sequence;

    @BeforeEach
    void startCluster() throws Exception {
        nodes = new InProcessCluster(3, directory, SETTINGS, id -> new NodeTestHooks() {
            private final int level = id.equals("n3") ? levelOfN3 : FeatureLevel.NEWEST;

            @Override
            public Duration rollbackPeriod() {
                return Duration.ZERO;
            }

            @Override
            public int supportedLevel() {
                return level;
            }
        });
        awaitLevel(levelOfN3);
    }

    @AfterEach
    void stopCluster() throws Exception {
        nodes.close();
        assertThat(nodes.faults()).isEmpty();
    }

    @Test
    void surviveAnUpgradeSnapshotsAndRestarts() throws Exception {
        long early = eventuallyGet(this::open);
        assertThat(eventuallyGet(() -> acquire(early))).isPositive();
        long waiter = eventuallyGet(this::open);
        closeSurely(early);

        upgradeN3(FeatureLevel.NEWEST);
        nodes.stop("n3");
        long holder = eventuallyGet(this::open);
        long token = eventuallyGet(() -> acquire(holder));
        assertThat(token).isPositive();
        assertThat(eventuallyGet(() -> acquire(waiter))).isZero();
        long revision = eventuallyGet(() -> put("app/permanent", 1, 0));
        eventually(() -> put("app/ephemeral", 1, holder));
        purgeTheLog();
        nodes.start("n3");
        assertOnEveryNode(holder, token, 1, "app/ephemeral", "app/permanent");

        for (String id : nodes.ids()) {
            nodes.stop(id);
            nodes.start(id);
            awaitLevel(FeatureLevel.NEWEST);
        }
        assertOnEveryNode(holder, token, 1, "app/ephemeral", "app/permanent");

        closeSurely(holder);
        long nextToken = eventuallyGet(() -> acquire(waiter));
        assertThat(nextToken).isGreaterThan(token);
        assertOnEveryNode(waiter, nextToken, 0, "app/permanent");
        WatchKeysRequest resumed = WatchKeysRequest.newBuilder()
                .setPrefix("app/")
                .setAfterRevision(revision)
                .build();
        assertThat(eventuallyGet(() -> keys("n3").watchKeys(resumed)).getDeletedList())
                .containsExactly("app/ephemeral");
    }

    private void closeSurely(long session) {
        eventually(() -> assertThatThrownBy(() -> {
                    close(session);
                    acquire(session);
                })
                .hasMessageContaining("was closed"));
    }

    private void assertOnEveryNode(long holder, long token, int waiters, String... keys) {
        for (String id : nodes.ids()) {
            eventually(() -> {
                assertThat(locks(id)
                                .getLock(GetLockRequest.newBuilder()
                                        .setName(LOCK)
                                        .setRead(LOCAL)
                                        .build())
                                .getLock())
                        .returns(holder, HeldLock::getSessionId)
                        .returns(token, HeldLock::getToken)
                        .returns(waiters, HeldLock::getWaiters);
                assertThat(keys(id).listKeys(ListKeysRequest.newBuilder()
                                        .setPrefix("app/")
                                        .setRead(LOCAL)
                                        .build())
                                .getEntriesList())
                        .extracting(KeyEntry::getKey)
                        .containsExactly(keys);
                assertThat(nodes.status(id).hasDivergence()).isFalse();
            });
        }
    }

    /** Writes until n1 and n2 have purged the entries that n3 lacks, so that n3 can catch up only from a snapshot. */
    private void purgeTheLog() {
        long missed = nodes.status("n1").getCommitIndex();
        eventually(() -> {
            for (int i = 0; i < 20; i++) {
                put("ballast", 16_000, 0);
            }
            assertThat(nodes.others("n3")).allMatch(id -> nodes.firstLogIndex(id) > missed);
        });
    }

    private void upgradeN3(int level) throws Exception {
        nodes.stop("n3");
        levelOfN3 = level;
        nodes.start("n3");
        awaitLevel(level);
    }

    private void awaitLevel(int level) {
        eventually(() -> assertThat(nodes.ids().stream().map(nodes::status))
                .allMatch(status -> status.getReady() && status.getFeatureLevel() == level));
    }

    private long open() {
        return locks("n1")
                .openSession(OpenSessionRequest.newBuilder()
                        .setRequestId(nextId())
                        .setName(LOCK)
                        .setTtlMillis(3_600_000)
                        .build())
                .getSession()
                .getId();
    }

    private void close(long session) {
        var unused = locks("n1")
                .closeSession(CloseSessionRequest.newBuilder()
                        .setRequestId(nextId())
                        .setSessionId(session)
                        .build());
    }

    private RequestId nextId() {
        return RequestId.newBuilder()
                .setClientId("holder")
                .setSequence(++sequence)
                .build();
    }

    private long acquire(long session) {
        return locks("n1")
                .acquireLock(AcquireLockRequest.newBuilder()
                        .setName(LOCK)
                        .setSessionId(session)
                        .setWaitMillis(1)
                        .build())
                .getToken();
    }

    private long put(String key, int bytes, long session) {
        return keys("n1")
                .putKey(PutKeyRequest.newBuilder()
                        .setKey(key)
                        .setValue(ByteString.copyFrom(new byte[bytes]))
                        .setSessionId(session)
                        .build())
                .getRevision();
    }

    private LockServiceGrpc.LockServiceBlockingStub locks(String id) {
        return LockServiceGrpc.newBlockingStub(nodes.channel(id));
    }

    private KeyValueServiceGrpc.KeyValueServiceBlockingStub keys(String id) {
        return KeyValueServiceGrpc.newBlockingStub(nodes.channel(id));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(60)).ignoreExceptions().untilAsserted(assertion);
    }

    private static <T> T eventuallyGet(Callable<T> call) {
        return await().atMost(Duration.ofSeconds(60)).ignoreExceptions().until(call, Objects::nonNull);
    }
}
