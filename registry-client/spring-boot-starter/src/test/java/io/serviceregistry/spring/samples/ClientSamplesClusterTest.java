package io.serviceregistry.spring.samples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.balance.Balancer;
import io.serviceregistry.client.grpc.RegistryNameResolverProvider;
import io.serviceregistry.client.kv.KeyValueStore;
import io.serviceregistry.client.kv.KeyWatch;
import io.serviceregistry.client.kv.StoredKey;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LeaderElection;
import io.serviceregistry.client.lock.LockClient;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.client.lock.LockWatch;
import io.serviceregistry.client.lock.RegistrySession;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.Remote;
import io.serviceregistry.proto.v1.SetRemoteRequest;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.test.ServiceRegistryTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's samples of the Java client against a real node. */
@ServiceRegistryTest
class ClientSamplesClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The calls that a sample has made to the application around it. */
    private final List<String> calls = new CopyOnWriteArrayList<>();

    private final Job report = new Job();
    private final Job scheduler = new Job();

    private String address;
    private RegistryClient client;

    @BeforeEach
    void connect(EmbeddedRegistry registry) {
        address = registry.address();
        client = RegistryClient.builder().addresses(address).build();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void registersAndFindsInstances() throws Exception {
        keep(InstanceSpec.of("payments", "payments-2", "http://10.0.0.9:8080"));

        // README.md
        RegistryClient client = RegistryClient.builder().addresses(address).build();
        client.keepRegistered(InstanceSpec.of("orders", "orders-1", "http://10.0.0.8:8080"));

        ServiceView payments = client.view(ViewQuery.of("payments"));
        payments.awaitSynced(Duration.ofSeconds(30));
        List<Instance> instances = payments.current().healthy(); // from memory, also while the registry is down
        // end of sample

        try (client) {
            assertThat(instances)
                    .extracting(instance -> instance.key().instanceId())
                    .containsExactly("payments-2");
            eventually().untilAsserted(() -> assertThat(instancesOf("orders")).hasSize(1));
        }
    }

    @Test
    void deregistersWhenTheClientIsClosed() throws Exception {
        keep(InstanceSpec.of("ledger", "ledger-1", "http://10.0.0.9:8080"));

        // docs/guides/client.md
        RegistryClient client = RegistryClient.builder().addresses(address).build();
        Registration registration =
                client.keepRegistered(InstanceSpec.of("payments", "payments-1", "http://10.0.0.7:8080"));
        registration.awaitRegistered(Duration.ofSeconds(30));
        ServiceView ledger = client.view(ViewQuery.of("ledger")); // keeps its instances during an outage
        ledger.awaitSynced(Duration.ofSeconds(30));
        ledger.current()
                .healthy()
                .forEach(instance ->
                        instance.primaryEndpoint().ifPresent(endpoint -> System.out.println(endpoint.uri())));
        client.close(); // deregisters; an exception before this line is reported as a crash
        // end of sample

        assertThat(instancesOf("payments")).isEmpty();
    }

    @Test
    void deregistersAtTheEndOfATryBlock() throws Exception {
        keep(InstanceSpec.of("ledger", "ledger-1", "http://10.0.0.9:8080"));

        // docs/guides/client.md of 1.3.0
        try (RegistryClient client = RegistryClient.builder().addresses(address).build()) {
            Registration registration =
                    client.keepRegistered(InstanceSpec.of("payments", "payments-1", "http://10.0.0.7:8080"));
            registration.awaitRegistered(Duration.ofSeconds(30));
            ServiceView ledger = client.view(ViewQuery.of("ledger")); // keeps its instances during an outage
            ledger.awaitSynced(Duration.ofSeconds(30));
            ledger.current()
                    .healthy()
                    .forEach(instance ->
                            instance.primaryEndpoint().ifPresent(endpoint -> System.out.println(endpoint.uri())));
        } // deregisters
        // end of sample

        assertThat(instancesOf("payments")).isEmpty();
    }

    @Test
    void viewsTheSelectedInstances(@TempDir Path cache) throws Exception {
        keep(InstanceSpec.of("payment", "old", "http://10.0.0.1:8080"));
        keep(InstanceSpec.of("payment", "new", "http://10.0.0.2:8080").withMetadata(Map.of("version", "2")));

        // docs/guides/client.md
        ServiceView view = client.view(ViewQuery.of("payment")
                .withSelector("version=2")
                .withCache(cache)
                .withFallback("http://10.0.0.7:8080"));
        view.awaitSynced(Duration.ofSeconds(10)); // or view.synced(), a future, or neither
        List<Instance> callable = view.current().healthy();
        // end of sample

        client.close(); // stops writing to the cache
        assertThat(callable).extracting(instance -> instance.key().instanceId()).containsExactly("new");
    }

    @Test
    void balancesCalls() throws Exception {
        keep(InstanceSpec.of("payment", "near", "http://10.0.0.1:8080").withZone("eu-1"));
        ServiceView view = client.view(ViewQuery.of("payment"));
        view.awaitSynced(TIMEOUT);

        class Caller {
            // docs/guides/client.md
            private final Balancer balancer =
                    Balancer.over(view::current).zone("eu-1").build();

            String fetch(String path) throws IOException {
                return balancer.call(choice -> get(choice.endpoint().uri() + path));
            }
            // end of sample

            private String get(String uri) {
                return "response of " + uri;
            }
        }

        assertThat(new Caller().fetch("/charges")).isEqualTo("response of http://10.0.0.1:8080/charges");
    }

    @Test
    void resolvesGrpcTargets() throws Exception {
        keep(InstanceSpec.of("payment", "node", "grpc://" + address)); // the node is the gRPC server to call

        // docs/guides/client.md
        NameResolverRegistry.getDefaultRegistry().register(RegistryNameResolverProvider.of(client));
        ManagedChannel channel = NettyChannelBuilder.forTarget("registry:///payment")
                .usePlaintext()
                .build();
        // end of sample

        try {
            assertThat(AdminServiceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(1, TimeUnit.MINUTES)
                            .status(StatusRequest.getDefaultInstance())
                            .getReady())
                    .isTrue();
        } finally {
            channel.shutdownNow();
            NameResolverRegistry resolvers = NameResolverRegistry.getDefaultRegistry();
            resolvers.deregister(resolvers.getProviderForScheme("registry"));
        }
    }

    @Test
    void readsOtherClusters() throws Exception {
        try (EmbeddedRegistry remote = EmbeddedRegistry.start();
                RegistryClient there =
                        RegistryClient.builder().addresses(remote.address()).build()) {
            there.keepRegistered(InstanceSpec.of("payment", "w1", "http://10.0.1.1:8080"))
                    .awaitRegistered(TIMEOUT);
            there.keepRegistered(InstanceSpec.of("payment", "w2", "http://10.0.1.2:8080"))
                    .awaitRegistered(TIMEOUT);
            mirrorAsWest(remote);

            eventually().ignoreExceptions().untilAsserted(() -> {
                // docs/guides/client.md
                ClusterResult<ServiceInstances> west =
                        client.discovery(ClusterChoice.named("west")).discover(ServiceQuery.of("payment"));
                List<Instance> instances = west.value().instances();
                // A cluster needs two healthy instances.
                ServiceView view = client.discovery(ClusterChoice.failover(2)).view(ViewQuery.of("payment"));
                // end of sample

                view.awaitSynced(TIMEOUT);
                assertThat(instances).hasSize(2);
                assertThat(view.current().healthy()).hasSize(2);
            });
        }
    }

    @Test
    void startsAnEmbeddedRegistry() throws Exception {
        // docs/guides/client.md
        try (EmbeddedRegistry registry = EmbeddedRegistry.start();
                RegistryClient client =
                        RegistryClient.builder().addresses(registry.address()).build()) {
            client.register(InstanceSpec.of("ledger", "ledger-1", "http://127.0.0.1:9000"));
        }
        // end of sample

        assertThat(instancesOf("ledger"))
                .as("the instances of another registry")
                .isEmpty();
    }

    @Test
    void writesAndWatchesKeys() throws Exception {
        // docs/guides/kv.md
        KeyValueStore kv = client.kv();
        kv.put("payments/timeout", "5s");

        StoredKey timeout = kv.get("payments/timeout").orElseThrow();
        boolean swapped = kv.compareAndSet(timeout.key(), timeout.modifiedRevision(), "8s".getBytes(UTF_8));

        KeyWatch config = kv.watch("payments/", (written, deleted) -> reload());
        // end of sample

        try (config) {
            assertThat(swapped).isTrue();
            eventually().untilAsserted(() -> assertThat(calls).contains("reload"));
        }
    }

    @Test
    void commitsATransactionUnderALock() throws Exception {
        KeyValueStore kv = client.kv();
        kv.put("payments/cursor", "1041");
        kv.put("payments/pending/1041", "charge");
        StoredKey cursor = kv.get("payments/cursor").orElseThrow();

        try (DistributedLock lock = client.locks().acquire(LockSpec.of("cursor"))) {
            // docs/guides/kv.md
            kv.transaction()
                    .ifHeld(lock) // only while this lock is held
                    .ifRevision("payments/cursor", cursor.modifiedRevision())
                    .put("payments/cursor", "1042")
                    .delete("payments/pending/1041")
                    .commit();
            // end of sample
        }

        assertThat(kv.get("payments/cursor").orElseThrow().modifiedRevision()).isGreaterThan(cursor.modifiedRevision());
        assertThat(kv.get("payments/pending/1041")).isEmpty();
    }

    @Test
    void tiesAKeyToASession() throws Exception {
        KeyValueStore kv = client.kv();

        // docs/guides/kv.md
        RegistrySession session = client.locks().openSession("worker-7", Duration.ofSeconds(15));
        kv.putEphemeral("payments/workers/7", address.getBytes(UTF_8), session);
        // end of sample

        assertThat(kv.get("payments/workers/7")).isPresent();
        session.close();
        eventually()
                .untilAsserted(() -> assertThat(kv.get("payments/workers/7")).isEmpty());
    }

    @Test
    void worksUnderALock() throws Exception {
        // docs/guides/locks.md
        LockClient locks = client.locks();
        try (DistributedLock lock = locks.acquire(LockSpec.of("nightly-report"))) {
            lock.onLoss(report::cancel);
            report.write(lock.token());
        }
        // end of sample

        assertThat(calls).containsExactly("write with a token");
    }

    @Test
    @SuppressWarnings("MissingOverride") // the sample omits the annotations
    void electsALeader() throws Exception {
        LockClient locks = client.locks();

        // docs/guides/locks.md
        LeaderElection election =
                locks.campaign(LockSpec.of("scheduler").withValue("10.0.0.7:8080"), new LeaderElection.Listener() {
                    public void elected(DistributedLock lock) {
                        scheduler.start(lock.token());
                    }

                    public void revoked() {
                        scheduler.stop();
                    }
                });

        LockWatch leader = locks.watch("scheduler", holder -> holder.ifPresent(current -> connectTo(current.value())));
        // end of sample

        try (election;
                leader) {
            eventually()
                    .untilAsserted(() -> assertThat(calls).contains("start with a token", "connect to 10.0.0.7:8080"));
        }
        eventually().untilAsserted(() -> assertThat(calls).contains("stop"));
    }

    /** Registers an instance until the test ends. */
    private void keep(InstanceSpec instance) throws Exception {
        client.keepRegistered(instance).awaitRegistered(TIMEOUT);
    }

    private List<Instance> instancesOf(String service) {
        return client.discover(ServiceQuery.of(service)).instances();
    }

    private void mirrorAsWest(EmbeddedRegistry remote) {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(address).usePlaintext().build();
        try {
            Remote west = Remote.newBuilder()
                    .setName("west")
                    .addAddresses(remote.address())
                    .addNamespaces("default")
                    .build();
            var unused = FederationServiceGrpc.newBlockingStub(channel)
                    .setRemote(SetRemoteRequest.newBuilder().setRemote(west).build());
        } finally {
            channel.shutdownNow();
        }
    }

    private void reload() {
        calls.add("reload");
    }

    private void connectTo(String leader) {
        calls.add("connect to " + leader);
    }

    private static ConditionFactory eventually() {
        return await().atMost(TIMEOUT);
    }

    /** The work that a sample does while it holds a lock. */
    private final class Job {
        void write(long token) {
            calls.add(token > 0 ? "write with a token" : "write");
        }

        void start(long token) {
            calls.add(token > 0 ? "start with a token" : "start");
        }

        void cancel() {
            calls.add("cancel");
        }

        void stop() {
            calls.add("stop");
        }
    }
}
