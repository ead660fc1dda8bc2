package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.serviceregistry.node.codec.file.BackupContents;
import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.datadir.BackupRestore;
import io.serviceregistry.node.datadir.RestoreOptions;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.peer.OldClusterDetector;
import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.BackupRequest;
import io.serviceregistry.proto.v1.BackupResponse;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewalStatus;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests taking a backup of a cluster and restoring it into a new cluster. */
class BackupClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SERVICE = "payments";

    /** Number of 7 KiB instances that make a backup several times larger than the gRPC and socket buffers of a call. */
    private static final int LARGE_INSTANCES = 600;

    /** Concurrent registrations share log entries and fsyncs, which fills the registry faster. */
    private static final int WRITERS = 10;

    private static final String SETTINGS = """
            stop:
              drain: 100ms
              leadership: 500ms
            """;

    @TempDir
    private Path directory;

    private final Map<Long, Long> digests = new ConcurrentHashMap<>();
    private @Nullable InProcessCluster running;

    @AfterEach
    void stop() throws Exception {
        if (running != null) {
            running.close();
        }
    }

    /** Takes half a minute, so it runs only with the long-form tests. */
    @LongForm
    @Test
    void restoresABackupTakenUnderLoadIntoAClusterOfAnySize() throws Exception {
        InProcessCluster old = closeAfterTest(new InProcessCluster(3, directory.resolve("old"), SETTINGS));
        awaitReady(old);
        Map<String, Long> leases = new HashMap<>();
        for (int i = 0; i < 5; i++) {
            leases.put("kept-" + i, register(old, "n1", "kept-" + i).getLeaseId());
        }
        Map<String, Path> backups = backupsUnderLoad(old);
        long seen = old.status("n1").getHeader().getRevision();
        long newest = register(old, "n2", "after-the-backup").getLeaseId();
        old.close();

        for (int size : List.of(1, 5)) {
            Path file = Objects.requireNonNull(backups.get(size == 1 ? "n1" : "n3"));
            BackupContents backup = BackupFile.read(file);
            Path home = directory.resolve("new-" + size);
            InProcessCluster next =
                    closeAfterTest(new InProcessCluster(size, home, SETTINGS, "new-" + size, Optional.of(file)));
            awaitReady(next);
            String node = "n" + size;
            assertThat(next.status(node).getHeader().getRevision())
                    .isEqualTo(next.status(node).getHeader().getFoundingId() / 1_000)
                    .isGreaterThan(seen);
            assertThat(discovered(next, node)).isEqualTo(catalog(backup));
            assertThat(renewed(next, node, leases.values()))
                    .containsOnly(RenewalStatus.RENEWAL_STATUS_RENEWED)
                    .hasSize(5);
            assertThat(renewed(next, node, List.of(newest))).containsExactly(RenewalStatus.RENEWAL_STATUS_UNKNOWN);
            assertThat(firstWatchResponse(next, node, InProcessCluster.CLUSTER_ID, seen)
                            .hasResync())
                    .isTrue();
            assertThat(firstWatchResponse(
                                    next, node, "new-" + size, backup.image().revision())
                            .hasResync())
                    .isTrue();
            RegisterResponse registered = register(next, node, "new");
            assertThat(registered.getLeaseId()).isGreaterThan(BackupRestorer.COUNTER_BUMP);
            assertThat(registered.getHeader().getRevision())
                    .isEqualTo(registered.getHeader().getFoundingId() / 1_000 + 1);
            assertThat(next.faults()).isEmpty();
            next.stop(node); // the restored node must be able to restart from its own disk
            next.start(node);
            awaitReady(next);
            next.close();
        }
    }

    /** Takes a backup from each node under write load, and checks that each has the cluster's state digest at its log index. */
    private Map<String, Path> backupsUnderLoad(InProcessCluster cluster) throws Exception {
        AtomicBoolean loading = new AtomicBoolean(true);
        Thread load = new Thread(() -> {
            for (int i = 0; loading.get(); i++) {
                long lease =
                        register(cluster, "n" + (1 + i % 3), "load-" + i % 500).getLeaseId();
                renewed(cluster, "n" + (1 + i % 3), List.of(lease));
            }
        });
        Thread digestRecorder = new Thread(() -> {
            while (loading.get()) {
                for (String id : cluster.ids()) {
                    recordDigest(cluster.status(id));
                }
            }
        });
        load.start();
        digestRecorder.start();
        Map<String, Path> files = new HashMap<>();
        for (String id : cluster.ids()) {
            await().atMost(TIMEOUT).untilAsserted(() -> {
                Path file = backup(cluster, id);
                files.put(id, file);
                BackupContents backup = BackupFile.read(file);
                assertThat(digests)
                        .containsEntry(backup.image().logIndex(), backup.image().digest());
            });
        }
        loading.set(false);
        load.join();
        digestRecorder.join();
        return files;
    }

    private void recordDigest(StatusResponse status) {
        digests.put(status.getHeader().getLogIndex(), Long.parseUnsignedLong(status.getStateDigest(), 16));
    }

    @Test
    void rejectsInvalidRestoresAndRepeatsAnInterruptedOne() throws Exception {
        InProcessCluster old = closeAfterTest(new InProcessCluster(1, directory.resolve("old"), SETTINGS));
        awaitReady(old);
        register(old, "n1", "kept");
        Path file = backup(old, "n1");
        RegisterResponse last = register(old, "n1", "after-the-backup");
        InProcessCluster beside = new InProcessCluster(directory.resolve("beside"), "beside");
        assertRejected(
                beside,
                file,
                ExitCode.OLD_CLUSTER_RUNS,
                "the cluster of the backup is still running: n1 of cluster test runs at 127.0.0.1:");
        assertThat(beside.config("n1").node().dataDir()).doesNotExist();
        assertThat(BackupRestore.run(
                        beside.config("n1"),
                        file,
                        new RestoreOptions(true, null),
                        OldClusterDetector::findEvidence,
                        step -> {}))
                .startsWith("restored 1 instances");
        old.close();

        assertRejected(old, file, ExitCode.BACKUP_REFUSED, "cluster.id: test is the cluster of the backup");
        InProcessCluster next =
                closeAfterTest(new InProcessCluster(1, directory.resolve("new"), SETTINGS, "new", Optional.of(file)));
        awaitReady(next);
        RegisterResponse first = register(next, "n1", "after-the-restore");
        assertThat(first.getLeaseId()).isGreaterThan(last.getLeaseId());
        assertThat(first.getHeader().getRevision())
                .isGreaterThan(last.getHeader().getRevision());
        next.stop("n1");
        assertRejected(next, file, ExitCode.DATA_DIRECTORY, "is not empty: it holds addresses.properties");
        Path damaged = Files.write(directory.resolve("damaged"), flipped(Files.readAllBytes(file)));
        assertRejected(next, damaged, ExitCode.BACKUP_REFUSED, "SHA-256 checksum mismatch");
        assertRejected(next, directory.resolve("none"), ExitCode.BACKUP_REFUSED, "the backup cannot be read");

        Path data = next.config("n1").node().dataDir();
        Files.createFile(data.resolve("restore.unfinished"));
        assertThatThrownBy(() -> next.start("n1"))
                .hasMessageContaining("contains a restore that was interrupted: restore or recover again");
        restore(next, file);
        next.start("n1");
        awaitReady(next);
        assertThat(discovered(next, "n1")).containsOnlyKeys("kept");
    }

    @Test
    void twoUnreadBackupsBlockOnlyAThirdBackup() throws Exception {
        InProcessCluster cluster = closeAfterTest(new InProcessCluster(1, directory.resolve("one"), SETTINGS));
        awaitReady(cluster);
        Concurrently.forEach(IntStream.range(0, WRITERS).boxed().toList(), writer -> {
            for (int i = writer; i < LARGE_INSTANCES; i += WRITERS) {
                cluster.registration("n1").register(largeInstance("fat-" + i));
            }
        });
        ClientCall<BackupRequest, BackupResponse> first = startUnreadBackup(cluster);
        ClientCall<BackupRequest, BackupResponse> second = startUnreadBackup(cluster);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThatThrownBy(() -> backup(cluster, "n1"))
                        .hasMessageContaining("too many backups are running on this node"));
        assertThat(register(cluster, "n1", "meanwhile").getLeaseId()).isPositive();
        assertThat(discovered(cluster, "n1")).containsKey("meanwhile");

        first.cancel("gone", null);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(catalog(BackupFile.read(backup(cluster, "n1"))))
                        .containsKey("meanwhile"));
        second.cancel("gone", null);
        assertThat(cluster.faults()).isEmpty();
    }

    /** Starts a backup call that requests no messages, so the node blocks once the connection's buffers are full. */
    private static ClientCall<BackupRequest, BackupResponse> startUnreadBackup(InProcessCluster cluster) {
        ClientCall<BackupRequest, BackupResponse> call =
                cluster.channel("n1").newCall(AdminServiceGrpc.getBackupMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(BackupRequest.getDefaultInstance());
        call.halfClose();
        return call;
    }

    private static RegisterRequest largeInstance(String id) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        InstanceSpec.Builder spec = request.getInstanceBuilder()
                .setKey(io.serviceregistry.proto.v1.InstanceKey.newBuilder()
                        .setService("fat")
                        .setInstanceId(id))
                .addEndpoints(Endpoint.newBuilder().setUri("http://10.0.0.7:8080"));
        for (int i = 0; i < 8; i++) {
            spec.putMetadata("key-" + i, "x".repeat(900));
        }
        return request.build();
    }

    private static void assertRejected(InProcessCluster cluster, Path file, ExitCode code, String message) {
        assertThatThrownBy(() -> restore(cluster, file))
                .isInstanceOfSatisfying(
                        StartException.class,
                        failure -> assertThat(failure.exitCode()).isEqualTo(code))
                .hasMessageContaining(message);
    }

    private static void restore(InProcessCluster cluster, Path file) throws StartException {
        BackupRestore.run(
                cluster.config("n1"), file, RestoreOptions.DEFAULT, OldClusterDetector::findEvidence, step -> {});
    }

    private static byte[] flipped(byte[] bytes) {
        bytes[bytes.length / 2] ^= 1;
        return bytes;
    }

    private Path backup(InProcessCluster cluster, String id) throws IOException {
        Path file = directory.resolve("backup-of-" + id);
        try (OutputStream out = Files.newOutputStream(file)) {
            var parts = AdminServiceGrpc.newBlockingStub(cluster.channel(id))
                    .withDeadlineAfter(20, TimeUnit.SECONDS)
                    .backup(BackupRequest.getDefaultInstance());
            while (parts.hasNext()) {
                ByteString content = parts.next().getContent();
                content.writeTo(out);
            }
        }
        return file;
    }

    private static RegisterResponse register(InProcessCluster cluster, String node, String id) {
        return cluster.registration(node)
                .register(RegisterRequest.newBuilder()
                        .setInstance(InstanceSpec.newBuilder()
                                .setKey(io.serviceregistry.proto.v1.InstanceKey.newBuilder()
                                        .setService(SERVICE)
                                        .setInstanceId(id))
                                .addEndpoints(Endpoint.newBuilder().setUri("http://10.0.0.7:8080")))
                        .build());
    }

    private static List<RenewalStatus> renewed(InProcessCluster cluster, String node, Iterable<Long> leases) {
        return cluster
                .registration(node)
                .renew(RenewRequest.newBuilder().addAllLeaseIds(leases).build())
                .getRenewalsList()
                .stream()
                .map(result -> result.getStatus())
                .toList();
    }

    private static Map<String, Long> discovered(InProcessCluster cluster, String node) {
        Map<String, Long> found = new HashMap<>();
        for (Instance instance : cluster.discovery(node)
                .discover(DiscoverRequest.newBuilder().setService(SERVICE).build())
                .getInstancesList()) {
            found.put(instance.getSpec().getKey().getInstanceId(), instance.getLeaseId());
        }
        return found;
    }

    private static Map<String, Long> catalog(BackupContents backup) {
        Map<String, Long> expected = new HashMap<>();
        new CatalogView(backup.image())
                .instancesOf(InstanceKey.of("default", SERVICE, "any").service())
                .forEach(view -> expected.put(
                        view.instance().key().instanceId(), view.instance().leaseId()));
        return expected;
    }

    private static WatchResponse firstWatchResponse(
            InProcessCluster cluster, String node, String clusterId, long revision) {
        Iterator<WatchResponse> watch = cluster.discovery(node)
                .watch(WatchRequest.newBuilder()
                        .addServices(SERVICE)
                        .setResume(
                                ResumePoint.newBuilder().setClusterId(clusterId).setRevision(revision))
                        .build());
        return watch.next();
    }

    /** Registers the cluster to be closed after the test, even if the test fails. */
    private InProcessCluster closeAfterTest(InProcessCluster cluster) {
        running = cluster;
        return cluster;
    }

    private static void awaitReady(InProcessCluster cluster) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.ids())
                        .allMatch(id -> cluster.status(id).getReady()));
    }
}
