package io.serviceregistry.cli.copies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ClusterDiscovery;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.client.internal.admin.Token;
import io.serviceregistry.client.kv.KeyWatch;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.client.lock.LockWatch;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.RevokeGrantRequest;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks CopiesConverge on three node processes with access control. The seed chooses the order of the faults, the nodes that they hit, the
 * changes of the data, and whether the copies may catch up between two faults. The copies connect through proxies, and the writer directly.
 */
class CopyConvergenceClusterTest {
    /** The time that the guarantee states. */
    private static final Duration CONVERGENCE = Duration.ofSeconds(60);

    private static final String PROXY_HOST = "127.0.0.2";
    private static final List<String> SERVICES = List.of("orders", "pay");

    /** A service without TTLs, which only the application with a cache file reads. */
    private static final String CACHED = "static";

    private static final String LOCK = "leader";
    private static final List<String> FULL_GRANT =
            List.of("discover:default/*", "register:default/*", "kv-read:default/cfg/*", "lock:default/*");
    private static final List<String> NARROW_GRANT =
            List.of("discover:default/orders", "register:default/*", "kv-read:default/cfg/orders/*");

    private enum Fault {
        NARROW_GRANT,
        REVOKE_GRANT,
        RESTART_NODE,
        RESTART_CLUSTER,
        PAUSE_NODE,
        PARTITION_COPIES,
        RECOVER
    }

    private final Token operator = Token.generate("operator");
    private final Token reader = Token.generate("reader");
    private final List<TcpProxy> proxies = new ArrayList<>();
    private final Map<String, List<Registration>> registrations = new HashMap<>();
    private final List<Fault> history = new ArrayList<>();

    @TempDir
    private Path directory;

    private NodeProcesses nodes;
    private RegistryClient writer;
    private Random random;
    private int changes;
    private KeyWatch keys;
    private LockWatch lock;
    private Optional<DistributedLock> held = Optional.empty();

    @BeforeEach
    void startCluster() throws IOException {
        Path operators = Files.writeString(directory.resolve("operators"), operator.operatorLine());
        nodes = NodeProcesses.planned(3, directory, NodeEnvironment.LOOPBACK)
                .withClientHost(PROXY_HOST)
                .withSettings(id -> "kv: {enabled: true}\nxds: {enabled: true}\nauth: {mode: closed, operators: \"%s\"}"
                        .formatted(operators))
                .startAndAwait();
        for (String id : nodes.ids()) {
            int port = nodes.member(id).grpcPort();
            proxies.add(
                    new TcpProxy(new InetSocketAddress(PROXY_HOST, port), new InetSocketAddress("127.0.0.1", port)));
        }
        writer = RegistryClient.builder()
                .addresses(nodes.addresses())
                .learnMembers(false)
                .token(operator::text)
                .callDeadline(CONVERGENCE)
                .build();
        awaitCluster();
    }

    @AfterEach
    void stopCluster() {
        writer.close();
        nodes.close();
        proxies.forEach(TcpProxy::close);
    }

    @Test
    void everyCopyEqualsAFreshReadAfterAGrantChangeAndAPartition() {
        check(Fault.NARROW_GRANT, Fault.PARTITION_COPIES);
    }

    @Test
    @LongForm
    void everyCopyEqualsAFreshReadAfterAnySequenceOfFaults() {
        check(Fault.values());
    }

    private void check(Fault... kinds) {
        SeededProperty.checkOnCluster(
                getClass(), seed -> assertThatCode(() -> run(seed, kinds)).doesNotThrowAnyException());
    }

    private void run(long seed, Fault... kinds) throws Exception {
        random = new Random(seed);
        grantToReader(FULL_GRANT, reader.hash());
        changeData();
        List<String> addresses = proxies.stream()
                .map(proxy -> PROXY_HOST + ':' + proxy.address().getPort())
                .toList();
        try (ServiceCopies copies = new ServiceCopies(directory, addresses, reader);
                EmbeddedRegistry importer = EmbeddedRegistry.start();
                RegistryClient mirror =
                        RegistryClient.builder().addresses(importer.address()).build()) {
            mirror.setRemote(
                    RemoteLink.of("origin", addresses)
                            .withTls(false)
                            .withToken(reader.text())
                            .withNamespaces(List.of("default")),
                    false);
            ClusterDiscovery mirrored = mirror.discovery(ClusterChoice.named("origin"));
            Map<String, ServiceView> views = new HashMap<>();
            Map<String, TrafficReader> readers = copies.follow(ClusterChoice.DEFAULT, SERVICES);
            readers.put(
                    "mirror",
                    service -> TrafficReader.called(
                            mirrored.discover(ServiceQuery.of(service)).value().instances()));
            readers.put(
                    "view of the mirror",
                    service -> TrafficReader.called(
                            views.computeIfAbsent(service, name -> mirrored.view(ViewQuery.of(name)))
                                    .current()
                                    .all()));
            keys = copies.client().kv().watch("cfg/", (written, deleted) -> {});
            lock = copies.client().locks().watch(LOCK, holder -> {});
            awaitConvergence(copies.client(), readers);

            List<Fault> faults = new ArrayList<>(List.of(kinds));
            Collections.shuffle(faults, random);
            for (Fault fault : faults) {
                history.add(fault);
                inject(fault);
                if (random.nextInt(3) > 0 || history.size() == faults.size()) {
                    awaitConvergence(copies.client(), readers);
                }
            }
        }
    }

    /** Starts a fault, changes the data, and ends the fault. No change follows, because it could repair a copy. */
    private void inject(Fault fault) throws IOException {
        String node = nodes.ids().get(random.nextInt(3));
        switch (fault) {
            case NARROW_GRANT -> {
                grantToReader(NARROW_GRANT, "");
                changeData();
                String marker = "cfg/orders/narrowed";
                writer.kv().put(marker, "");
                eventually().untilAsserted(() -> assertThat(keys.entries()).containsKey(marker));
                grantToReader(FULL_GRANT, "");
            }
            case REVOKE_GRANT -> {
                AdminCalls.of(writer)
                        .call(
                                AccessServiceGrpc.getRevokeGrantMethod(),
                                RevokeGrantRequest.newBuilder()
                                        .setWho(reader.who())
                                        .build());
                changeData();
                grantToReader(FULL_GRANT, reader.hash());
            }
            case RESTART_NODE -> {
                nodes.kill(node);
                changeData();
                nodes.start(node);
            }
            case RESTART_CLUSTER -> {
                nodes.ids().forEach(nodes::kill);
                nodes.startAndAwait();
                changeData();
            }
            case PAUSE_NODE -> {
                nodes.process(node).pause();
                changeData();
                nodes.process(node).resume();
            }
            case PARTITION_COPIES -> {
                proxies.forEach(TcpProxy::cut);
                changeData();
                // Resets the connections, so that the changes in their buffers are lost.
                proxies.forEach(proxy -> proxy.retarget(
                        new InetSocketAddress("127.0.0.1", proxy.address().getPort())));
                proxies.forEach(TcpProxy::heal);
            }
            case RECOVER -> {
                Path backup = Files.createFile(directory.resolve("backup"));
                AdminCalls.of(writer).backup(backup, ReadOptions.linearizable(), (address, bytes) -> {});
                changeData();
                nodes.ids().forEach(nodes::kill);
                nodes.ids().forEach(id -> assertThat(nodes.recover(id, backup)).isZero());
                nodes.startAndAwait();
                awaitCluster();
                changeData();
            }
        }
        awaitCluster();
    }

    /** Adds and removes instances and keys, and gives the lock a new holder. */
    private void changeData() {
        int number = ++changes;
        for (String service : SERVICES) {
            List<Registration> running = registrations.computeIfAbsent(service, first -> new ArrayList<>());
            if (!running.isEmpty() && random.nextInt(4) > 0) {
                running.remove(random.nextInt(running.size())).close();
            }
            Registration added = writer.keepRegistered(
                    TrafficReader.instance(service, number).withLease(LeasePolicy.DEFAULT));
            added.awaitRegistered(CONVERGENCE);
            running.add(added);
            writer.kv().delete("cfg/" + service + '/' + random.nextInt(number));
            writer.kv().put("cfg/" + service + '/' + number, "value");
        }
        writer.discover(ServiceQuery.of(CACHED)).instances().forEach(instance -> writer.deregister(instance.key()));
        writer.register(TrafficReader.instance(CACHED, number));
        held.ifPresent(DistributedLock::close);
        held = writer.locks().tryAcquire(LockSpec.of(LOCK).withTtl(Duration.ofMinutes(10)), CONVERGENCE);
        assertThat(held).isPresent();
    }

    private void awaitConvergence(RegistryClient application, Map<String, TrafficReader> readers) {
        TrafficReader fresh = service ->
                TrafficReader.called(writer.discover(ServiceQuery.of(service)).instances());
        TrafficReader restarted = service -> {
            try (ServiceView view = application.view(ViewQuery.of(service).withCache(directory))) {
                return view.awaitSynced(CONVERGENCE).healthy();
            }
        };
        eventually().untilAsserted(() -> {
            Set<Integer> cached = fresh.numbers(CACHED);
            Map<String, Object> differences =
                    TrafficReader.differences(Map.of("cached view", restarted), CACHED, any -> cached);
            for (String service : SERVICES) {
                Set<Integer> expected = fresh.numbers(service);
                differences.putAll(TrafficReader.differences(readers, service, any -> expected));
            }
            if (!List.copyOf(keys.entries().values()).equals(writer.kv().list("cfg/"))) {
                differences.put("key watch", keys.entries().keySet());
            }
            if (!lock.holder().equals(writer.locks().findHolder(LOCK))) {
                differences.put("lock watch", lock.holder());
            }
            assertThat(differences)
                    .as("the copies that differ after %s", history)
                    .isEmpty();
        });
    }

    private void awaitCluster() {
        eventually().ignoreExceptions().untilAsserted(() -> {
            assertThat(nodes.addresses())
                    .allMatch(address -> AdminCalls.of(writer)
                            .at(address)
                            .call(AdminServiceGrpc.getStatusMethod())
                            .getReady());
            writer.kv().put("ready", "");
        });
    }

    private void grantToReader(List<String> rules, String tokenHash) {
        var request = reader.grant(rules.stream().map(Rules::parse).toList()).setTokenHash(tokenHash);
        AdminCalls.of(writer).call(AccessServiceGrpc.getSetGrantMethod(), request.build());
    }

    private static ConditionFactory eventually() {
        return await().pollInSameThread().pollInterval(Duration.ofMillis(500)).atMost(CONVERGENCE);
    }
}
