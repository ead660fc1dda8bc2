package io.serviceregistry.node.boot;

import static io.serviceregistry.node.boot.SharedFederation.patiently;
import static io.serviceregistry.node.testkit.AuthFixtures.bearerInterceptor;
import static io.serviceregistry.node.testkit.AuthFixtures.hash;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static io.serviceregistry.node.testkit.AuthFixtures.wrongToken;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.testkit.LogCapture;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.ListGrantsRequest;
import io.serviceregistry.proto.v1.ListRemotesRequest;
import io.serviceregistry.proto.v1.MirrorError;
import io.serviceregistry.proto.v1.MirrorState;
import io.serviceregistry.proto.v1.MirrorStatus;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.Remote;
import io.serviceregistry.proto.v1.RemoveRemoteRequest;
import io.serviceregistry.proto.v1.RevokeGrantRequest;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.SetAccessModeRequest;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.Verb;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests a link to a remote with TLS and access control, and restarts on both sides. The two clusters have different CAs. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecuredMirrorClusterTest {
    private static final String NODE = "n1";
    private static final Duration STALE_AFTER = Duration.ofSeconds(2);
    private static final String SETTINGS = """
        raft: {election-timeout-min: 150ms, election-timeout-max: 300ms}
        federation: {stale-after: %ds}
        stop: {drain: 100ms}
        """.formatted(STALE_AFTER.toSeconds());

    private TestCertificateAuthority localCa;
    private TestCertificateAuthority remoteCa;
    private Path directory;
    private InProcessCluster local;
    private InProcessCluster remote;
    private TcpProxy proxy;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        localCa = new TestCertificateAuthority();
        remoteCa = new TestCertificateAuthority();
        NodeTlsFiles localFiles = NodeTlsFiles.issued(directory, localCa, "importer", NODE);
        NodeTlsFiles remoteFiles = NodeTlsFiles.issued(directory, remoteCa, "exporter", NODE);
        remoteFiles.use(remoteCa.nodeWithHost("exporter", NODE, "registry_west"));
        localFiles.trust(localCa, remoteCa);
        remoteFiles.trust(localCa, remoteCa);
        Files.writeString(directory.resolve("operators"), "root " + hash("root"));
        local = new InProcessCluster(
                1,
                directory.resolve("local"),
                SETTINGS
                        + localFiles.section(NodeTlsMode.ACCEPT)
                        + "auth: {operators: %s/operators}\n".formatted(directory),
                "importer",
                Optional.empty());
        remote = new InProcessCluster(
                1,
                directory.resolve("remote"),
                SETTINGS
                        + remoteFiles.section(NodeTlsMode.REQUIRED)
                        + "auth: {mode: closed, operators: %s/operators}\n".formatted(directory),
                "exporter",
                Optional.empty());
        proxy = new TcpProxy(
                new InetSocketAddress("127.0.0.1", 0),
                new InetSocketAddress("127.0.0.1", remote.port(NODE, PortType.GRPC)));
        SharedFederation.awaitReady(local);
        awaitRemote();
    }

    @BeforeEach
    void connect() {
        proxy.heal();
        if (federation().listRemotes(ListRemotesRequest.getDefaultInstance()).getRemotesCount() > 0) {
            disconnect();
        }
        register("orders", 600_000);
        register("billing", 600_000);
        register("secret", 600_000);
        grant("token:link", "orders", "billing");
        set(link());
        awaitMirror(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_FRESH);
    }

    @AfterAll
    void stop() throws Exception {
        local.close();
        remote.close();
        proxy.close();
        assertThat(local.faults()).isEmpty();
    }

    @Test
    void onlyGrantedServicesCrossAndANarrowedGrantRemovesThem() {
        assertThat(discover("orders").getInstancesList()).hasSize(1);
        assertThat(discover("secret").getInstancesList()).isEmpty();
        assertThat(mirror().getInstances()).isEqualTo(2);

        grant("token:link", "orders");

        awaitMirror(mirror -> mirror.getInstances() == 1);
        assertThat(discover("billing").getInstancesList()).isEmpty();
    }

    @Test
    void localGrantsLimitTheReadsAndWatchesOfAMirror() {
        var access = AccessServiceGrpc.newBlockingStub(withToken(local, "root"));
        var mode = SetAccessModeRequest.newBuilder();
        var app = FederationServiceGrpc.newBlockingStub(withToken(local, "app")).withDeadlineAfter(60, SECONDS);
        grant(access, "token:app", "orders");
        access.setAccessMode(mode.setMode(AccessMode.ACCESS_MODE_CLOSED).build());
        try {
            assertThat(app.discoverInCluster(request("orders")).getTotal()).isOne();
            assertThatThrownBy(() -> app.discoverInCluster(request("billing")))
                    .hasMessageContaining("PERMISSION_DENIED");
            assertThatThrownBy(() -> discover("orders")).hasMessageContaining("UNAUTHENTICATED");
            var watch = app.watchInCluster(
                    WatchRequest.newBuilder().setCluster("west").build());
            assertThat(watch.next().getSnapshot().getInstancesList())
                    .extracting(it -> it.getSpec().getKey().getService())
                    .containsExactly("orders");

            grant(access, "token:app", "billing");
            assertThatThrownBy(() -> watch.forEachRemaining(message -> {})).hasMessageContaining("PERMISSION_CHANGED");
        } finally {
            access.setAccessMode(mode.setMode(AccessMode.ACCESS_MODE_OPEN).build());
        }
    }

    @Test
    void aFileThatCannotBeWrittenHarmsNeitherTheMirrorNorTheNode() throws Exception {
        Path files = directory.resolve("local/n1/mirrors");
        String name = patiently().ignoreExceptions().until(() -> files.toFile().list()[0], it -> !it.endsWith(".tmp"));
        Path obstacle = files.resolve(name + ".tmp");
        Files.createDirectories(obstacle.resolve("not-empty"));

        try (LogCapture log = new LogCapture("io.serviceregistry.node.federation")) {
            grant("token:link", "orders");
            patiently()
                    .untilAsserted(() ->
                            assertThat(log.lines).anyMatch(line -> line.startsWith("Failed to save the mirror file")));
        } finally {
            DurableFiles.deleteTree(obstacle);
        }

        awaitMirror(mirror -> mirror.getInstances() == 1 && mirror.getState() == MirrorState.MIRROR_STATE_FRESH);
        assertThat(local.status(NODE).getReady()).isTrue();
    }

    @Test
    void aRevokedTokenEmptiesTheMirrorAndAnotherTokenGetsItsOwnServices() {
        var watch = federation()
                .withDeadlineAfter(60, SECONDS)
                .watchInCluster(WatchRequest.newBuilder().setCluster("west").build());
        assertThat(nextSnapshot(watch)).containsExactly("billing", "orders");
        assertThat(withFailover("orders").getTotal()).isOne();
        long revokedAtNanos = System.nanoTime();

        revoke("token:link");

        assertThat(nextSnapshot(watch)).isEmpty();
        assertThat(Duration.ofNanos(System.nanoTime() - revokedAtNanos)).isGreaterThanOrEqualTo(STALE_AFTER);
        assertThat(discover("orders").getInstancesList()).isEmpty();
        assertThat(withFailover("orders").getInstancesList()).isEmpty();
        assertThat(mirror().getError()).isEqualTo(MirrorError.MIRROR_ERROR_UNAUTHENTICATED);

        grant("token:other", "secret");
        set(link().setToken(token("other")));
        assertThat(nextSnapshot(watch)).containsExactly("secret");
        assertThat(discover("secret").getInstancesList()).hasSize(1);
    }

    @Test
    void aGrantThatLosesTheNamespaceEmptiesTheMirrorUntilItIsRestored() {
        AccessServiceGrpc.newBlockingStub(asOperator())
                .setGrant(SetGrantRequest.newBuilder()
                        .setWho("token:link")
                        .addRules(Rule.newBuilder()
                                .addVerbs(Verb.VERB_DISCOVER)
                                .setNamespace("shop")
                                .setService("*"))
                        .build());
        awaitMirror(mirror ->
                mirror.getInstances() == 0 && mirror.getError() == MirrorError.MIRROR_ERROR_PERMISSION_DENIED);

        grant("token:link", "orders", "billing");
        awaitMirror(mirror -> mirror.getInstances() == 2 && mirror.getState() == MirrorState.MIRROR_STATE_FRESH);
    }

    @Test
    void aRevocationHoldsAcrossRestartsUntilTheTokenWorksAgain() throws Exception {
        local.stop(NODE);
        revoke("token:link");
        local.start(NODE);
        SharedFederation.awaitReady(local);
        awaitMirror(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_STALE && mirror.getInstances() == 0);

        proxy.cut();
        local.stop(NODE);
        local.start(NODE);
        SharedFederation.awaitReady(local);
        awaitMirror(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_STALE);
        assertThat(discover("orders").getInstancesList()).isEmpty();

        grant("token:link", "orders", "billing");
        proxy.heal();
        awaitMirror(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_FRESH);
        assertThat(discover("orders").getInstancesList()).hasSize(1);
    }

    @Test
    void aTokenNeedsTlsExceptOnLoopback() {
        for (boolean skipCheck : List.of(false, true)) {
            // The added address is not loopback, but leads to the test's own proxy.
            SetRemoteRequest request = SetRemoteRequest.newBuilder()
                    .setRemote(link().setCaPem("")
                            .addAddresses("0.0.0.0:" + proxy.address().getPort()))
                    .setSkipCheck(skipCheck)
                    .build();

            assertThatThrownBy(() -> federation().setRemote(request))
                    .hasMessageContaining("INVALID_ARGUMENT")
                    .hasMessageContaining("is not a loopback address")
                    .hasMessageNotContaining("reg_");
        }
    }

    @Test
    void aLinkWithoutATokenUsesTheCertificateOfTheNode() {
        grant("spiffe://importer/node/n1", "secret");

        set(link().setToken(""));

        awaitMirror(mirror -> mirror.getInstances() == 1);
        revoke("spiffe://importer/node/n1");
        awaitMirror(mirror -> mirror.getInstances() == 0);
    }

    @Test
    void aTokenWithoutPermissionForANamespaceCanVerifyThatItsHomeGaveItUp() {
        set(link().addHomeNamespaces("moving"));
        assertRejected(link(), "still the home of the namespace moving");

        FederationServiceGrpc.newBlockingStub(asOperator())
                .setRemote(SetRemoteRequest.newBuilder()
                        .setRemote(Remote.newBuilder()
                                .setName("importer")
                                .addAddresses("127.0.0.1:" + local.port(NODE, PortType.GRPC))
                                .addHomeNamespaces("moving"))
                        .build());

        set(link());
    }

    @Test
    void aLinkToTheOwnClusterIsReportedAlthoughItsTokenIsRejected() {
        SetRemoteRequest request = SetRemoteRequest.newBuilder()
                .setRemote(link().setAddresses(0, "127.0.0.1:" + remote.port(NODE, PortType.GRPC))
                        .setToken(wrongToken("link")))
                .build();

        assertThatThrownBy(() ->
                        FederationServiceGrpc.newBlockingStub(asOperator()).setRemote(request))
                .hasMessageContaining("this cluster itself");
    }

    @Test
    void aHostNameMayContainAnUnderscore() {
        set(link().setServerName("registry_west"));

        awaitMirror(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_FRESH);
        assertRejected(link().setServerName("registry_east"), "not valid for the host name registry_east");
    }

    @Test
    void aWrongCaOrTokenIsRejectedWithItsCause() {
        assertRejected(link().setCaPem(localCa.root().getCertificatePEM()), "not signed by the CA of the link");
        // The node itself trusts the CA of the remote, which must not count for a link.
        assertRejected(link().setCaPem("").setTls(true), "not signed by a CA that the JVM trusts");
        assertRejected(link().setServerName("other.example"), "not valid for the host name other.example");
        assertRejected(link().setCaPem(""), "requires TLS");
        assertRejected(link().setToken(wrongToken("link")), "rejected the token");
        assertRejected(link().setToken(""), "requires a token|does not permit");
        assertRejected(link().addNamespaces("shop"), "discover any service in the namespace shop");
        assertThat(discover("orders").getInstancesList()).hasSize(1);
    }

    @Test
    void aMirrorSurvivesARestartDuringAPartitionAndIsDeletedWithItsRemote() throws Exception {
        proxy.cut();
        local.stop(NODE);
        register("billing", 500_000);
        local.start(NODE);
        SharedFederation.awaitReady(local);

        awaitMirror(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_STALE);
        assertThat(discover("orders").getInstancesList()).hasSize(1);
        assertThat(discover("orders").getHeader().getAgeUnknown()).isTrue();

        proxy.heal();
        awaitMirror(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_FRESH);
        assertThat(discover("billing").getInstances(0).getSpec().getLease().getTtlMillis())
                .isEqualTo(500_000);
        assertThat(new ClusterHttpClient(local)
                        .send("GET", NODE, "/metrics", "")
                        .body())
                .contains("registry_mirror_snapshots_total{namespace=\"default\",remote=\"west\"} 0.0");

        Path files = directory.resolve("local/n1/mirrors");
        assertThat(files).isNotEmptyDirectory();
        disconnect();
        patiently().untilAsserted(() -> assertThat(files).doesNotExist());
    }

    @Test
    void aWipedRemoteEmptiesNothingWithinATtl() throws Exception {
        register("billing", 1_000);
        patiently()
                .until(() -> discover("billing").getTotal() == 1
                        && discover("billing").getInstancesList().stream()
                                .allMatch(it -> it.getSpec().getLease().getTtlMillis() == 1_000));
        long bootstrapId = discover("orders").getHeader().getFoundingId();

        remote.wipe(NODE);
        remote.start(NODE);
        awaitRemote();
        awaitMirror(mirror -> mirror.getError() == MirrorError.MIRROR_ERROR_UNAUTHENTICATED);
        patiently().during(STALE_AFTER.multipliedBy(2)).until(() -> mirror().getInstances() == 2);
        grant("token:link", "orders", "billing");

        patiently().until(() -> discover("billing").getTotal() == 0);
        assertThat(discover("orders").getHeader().getFoundingId()).isNotEqualTo(bootstrapId);
        assertThat(discover("orders").getInstancesList()).hasSize(1);
    }

    @Test
    @LongForm
    void aMirrorOutlastsTheLossOfEitherQuorum(@TempDir Path data) throws Exception {
        try (InProcessCluster three = InProcessCluster.stableLeader(
                data, "federation: {stale-after: 2s}\nstop: {drain: 100ms, leadership: 500ms}\n")) {
            SharedFederation.awaitReady(three);
            var stub = FederationServiceGrpc.newBlockingStub(three.channel(NODE));
            stub.setRemote(SetRemoteRequest.newBuilder().setRemote(link()).build());
            patiently().until(() -> mirror(stub).getState() == MirrorState.MIRROR_STATE_FRESH);
            set(Remote.newBuilder()
                    .setName("west")
                    .addAddresses("127.0.0.1:" + three.port(NODE, PortType.GRPC))
                    .addNamespaces("default"));
            awaitMirror(mirror -> mirror.getClusterId().equals(InProcessCluster.CLUSTER_ID));

            three.stop("n3");
            three.stop("n2");
            awaitMirror(mirror -> mirror.getState() == MirrorState.MIRROR_STATE_STALE
                    && mirror.getErrorMessage().contains("quorum"));

            proxy.cut();
            three.stop(NODE);
            three.start(NODE);
            patiently().ignoreExceptions().until(() -> mirror(stub).getInstances() == 2);
            assertThat(mirror(stub).hasAgeMillis()).isFalse();
        }
    }

    private Remote.Builder link() {
        return Remote.newBuilder()
                .setName("west")
                .addAddresses("127.0.0.1:" + proxy.address().getPort())
                .setCaPem(remoteCa.root().getCertificatePEM())
                .setToken(token("link"))
                .addNamespaces("default");
    }

    private void set(Remote.Builder settings) {
        federation().setRemote(SetRemoteRequest.newBuilder().setRemote(settings).build());
    }

    private void disconnect() {
        federation()
                .removeRemote(RemoveRemoteRequest.newBuilder().setName("west").build());
    }

    private void assertRejected(Remote.Builder settings, String cause) {
        assertThatThrownBy(() -> set(settings))
                .hasMessageContaining("REMOTE_CHECK_FAILED")
                .hasMessageFindingMatch(cause)
                .hasMessageNotContaining("reg_");
    }

    private DiscoverResponse discover(String service) {
        return federation().discoverInCluster(request(service));
    }

    private DiscoverResponse withFailover(String service) {
        return federation()
                .discoverWithFailover(
                        DiscoverRequest.newBuilder().setService(service).build());
    }

    /** Returns the service of each instance in the next complete snapshot. */
    private static List<String> nextSnapshot(Iterator<WatchResponse> watch) {
        List<String> services = new ArrayList<>();
        for (WatchResponse message = watch.next(); !message.hasSynced(); message = watch.next()) {
            message.getSnapshot()
                    .getInstancesList()
                    .forEach(it -> services.add(it.getSpec().getKey().getService()));
        }
        return services;
    }

    private static DiscoverRequest request(String service) {
        return DiscoverRequest.newBuilder()
                .setCluster("west")
                .setService(service)
                .build();
    }

    private void awaitMirror(Predicate<MirrorStatus> expected) {
        patiently().untilAsserted(() -> assertThat(mirror()).matches(expected));
    }

    private MirrorStatus mirror() {
        return mirror(federation());
    }

    private static MirrorStatus mirror(FederationServiceGrpc.FederationServiceBlockingStub node) {
        return node.listRemotes(ListRemotesRequest.getDefaultInstance())
                .getRemotes(0)
                .getMirrors(0);
    }

    private FederationServiceGrpc.FederationServiceBlockingStub federation() {
        return FederationServiceGrpc.newBlockingStub(local.channel(NODE));
    }

    private void register(String service, long ttlMillis) {
        RegistrationServiceGrpc.newBlockingStub(asOperator())
                .register(RegisterRequest.newBuilder()
                        .setInstance(InstanceSpec.newBuilder()
                                .setKey(InstanceKey.newBuilder()
                                        .setService(service)
                                        .setInstanceId("i1"))
                                .setLease(LeasePolicy.newBuilder()
                                        .setTtlMillis(ttlMillis)
                                        .setNeverRemove(true)))
                        .build());
    }

    private void revoke(String who) {
        AccessServiceGrpc.newBlockingStub(asOperator())
                .revokeGrant(RevokeGrantRequest.newBuilder().setWho(who).build());
    }

    private void grant(String who, String... services) {
        grant(AccessServiceGrpc.newBlockingStub(asOperator()), who, services);
    }

    private static void grant(AccessServiceGrpc.AccessServiceBlockingStub access, String who, String... services) {
        SetGrantRequest.Builder grant = SetGrantRequest.newBuilder().setWho(who);
        if (who.startsWith("token:")) {
            String name = who.substring("token:".length());
            boolean exists = access.listGrants(ListGrantsRequest.getDefaultInstance()).getGrantsList().stream()
                    .anyMatch(each -> each.getWho().equals(who));
            grant.setTokenHash(exists ? "" : hash(name));
        }
        for (String service : services) {
            grant.addRules(Rule.newBuilder()
                    .addVerbs(Verb.VERB_DISCOVER)
                    .setNamespace("default")
                    .setService(service));
        }
        access.setGrant(grant.build());
    }

    private void awaitRemote() throws Exception {
        remote.replaceChannel(NODE, new TlsTestClient(null, remoteCa).channel(remote.port(NODE, PortType.GRPC)));
        patiently().ignoreExceptions().until(() -> {
            var status = AdminServiceGrpc.newBlockingStub(asOperator()).status(StatusRequest.getDefaultInstance());
            return status.getReady() && status.getFeatureLevel() == status.getSupportedFeatureLevel();
        });
    }

    private Channel asOperator() {
        return withToken(remote, "root");
    }

    private static Channel withToken(InProcessCluster cluster, String name) {
        return ClientInterceptors.intercept(cluster.channel(NODE), bearerInterceptor(token(name)));
    }
}
