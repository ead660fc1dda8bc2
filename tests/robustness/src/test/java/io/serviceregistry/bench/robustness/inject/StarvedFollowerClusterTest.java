package io.serviceregistry.bench.robustness.inject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.ServerProcess;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests both promises of a lease while a follower gets a twentieth of the time, and clients keep connecting to it. */
@LongForm
class StarvedFollowerClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration BOUND = Duration.ofMillis(34_500);

    @AutoClose
    private final NodeProcesses nodes;

    private final List<RegistryClient> clients = new ArrayList<>();

    StarvedFollowerClusterTest(@TempDir Path directory) {
        nodes = NodeProcesses.planned(3, directory, NodeEnvironment.LOOPBACK)
                .withHttp(3)
                .startAndAwait();
    }

    @AfterEach
    void closeClients() {
        clients.forEach(RegistryClient::close);
    }

    @Test
    void itsOwnClientsKeepTheirLeasesAndLocksWhileADeadInstanceLeaves() throws Exception {
        RegistryClient observer = connect(RegistryClient.builder().addresses(nodes.addresses()));
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(RegistryException.class)
                .until(() -> nodes.addresses().stream()
                        .allMatch(address -> AdminCalls.of(observer)
                                .at(address)
                                .call(AdminServiceGrpc.getStatusMethod())
                                .getReady()));
        MemberAddresses leader =
                nodes.member(observer.discover(ServiceQuery.of("live")).header().leaderId());
        MemberAddresses follower = nodes.member(leader.id().equals("n1") ? "n2" : "n1");
        RegistryClient atLeader =
                connect(RegistryClient.builder().addresses(leader.grpc()).learnMembers(false));
        try (TcpProxy balancer = new TcpProxy(new InetSocketAddress("127.0.0.1", 0), grpcOf(follower))) {
            List<Registration> registrations = new ArrayList<>();
            List<DistributedLock> locks = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                RegistryClient client = connect(RegistryClient.builder()
                        .addresses(
                                i % 2 == 0
                                        ? follower.grpc()
                                        : "127.0.0.1:" + balancer.address().getPort())
                        .learnMembers(i % 2 == 0));
                registrations.add(client.keepRegistered(InstanceSpec.of("live", "i" + i, "http://h:1")));
                registrations.get(i).awaitRegistered(TIMEOUT);
                locks.add(client.locks().acquire(LockSpec.of("job-" + i)));
            }
            balancer.route(grpcOf(leader));

            ServerProcess pauses = SlownessFaults.pauseRepeatedly(
                    nodes.process(follower.id()), nodes.directory(), Duration.ofMillis(400), 0.95);
            PollingClients polling = new PollingClients(follower);
            try (pauses;
                    polling) {
                atLeader.register(InstanceSpec.of("dead", "a", "http://h:2"));
                await().atMost(BOUND).until(() -> healthy(atLeader, "dead") == 0);

                await().atMost(TIMEOUT).during(Duration.ofSeconds(16)).until(() -> healthy(atLeader, "live") == 10);
            }
            nodes.process(follower.id()).resume();

            assertThat(registrations).allMatch(live -> live.counters().recoveries() == 0);
            assertThat(locks).allMatch(DistributedLock::isHeld);
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(RegistryException.class)
                    .until(() -> AdminCalls.of(observer)
                            .at(follower.grpc())
                            .call(AdminServiceGrpc.getStatusMethod())
                            .getReady());
        }
    }

    private RegistryClient connect(RegistryClient.Builder builder) {
        clients.add(builder.build());
        return clients.get(clients.size() - 1);
    }

    private static int healthy(RegistryClient client, String service) {
        return client.discover(ServiceQuery.of(service)).instances().size();
    }

    private static InetSocketAddress grpcOf(MemberAddresses node) {
        return new InetSocketAddress(node.host(), node.grpcPort());
    }
}
