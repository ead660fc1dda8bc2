package io.serviceregistry.node.lease;

import static io.serviceregistry.node.testkit.NodeProcessSteps.TIMEOUT;
import static io.serviceregistry.node.testkit.NodeProcessSteps.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.NodeProcessSteps;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests self-preservation on a node with default settings, whose clients all stop renewing leases of different lengths. */
class MixedTtlPartitionClusterTest {
    @Test
    void longLeasesDoNotHideThatAllClientsHaveStoppedRenewing(@TempDir Path directory) {
        try (NodeProcesses nodes = NodeProcesses.started(1, directory)) {
            String address = nodes.address("n1");
            NodeProcessSteps.awaitVoters(nodes);
            register(address, "billing", 600_000);
            register(address, "reports", 600_000);
            List<Long> shortLeases = new ArrayList<>(register(address, "orders", 3_000));
            shortLeases.addAll(register(address, "payments", 3_000));
            renew(address, shortLeases);

            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(healthyOrders(address)).hasSize(3).allMatch(Instance::getHeld));

            renew(address, shortLeases);
            assertThat(healthyOrders(address)).hasSize(3).noneMatch(Instance::getHeld);
        }
    }

    private static List<Instance> healthyOrders(String address) {
        DiscoverRequest request =
                DiscoverRequest.newBuilder().setService("orders").build();
        return call(
                        address,
                        channel -> DiscoveryServiceGrpc.newBlockingStub(channel).discover(request))
                .getInstancesList();
    }

    private static List<Long> register(String address, String service, int ttlMillis) {
        List<Long> leases = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            RegisterRequest.Builder request = RegisterRequest.newBuilder();
            request.getInstanceBuilder().getKeyBuilder().setService(service).setInstanceId("i-" + i);
            request.getInstanceBuilder().getLeaseBuilder().setTtlMillis(ttlMillis);
            request.getInstanceBuilder().addEndpointsBuilder().setUri("http://127.0.0.1:" + i);
            leases.add(call(
                            address,
                            channel -> RegistrationServiceGrpc.newBlockingStub(channel)
                                    .register(request.build()))
                    .getLeaseId());
        }
        return leases;
    }

    private static void renew(String address, List<Long> leases) {
        RenewRequest request = RenewRequest.newBuilder().addAllLeaseIds(leases).build();
        call(
                address,
                channel -> RegistrationServiceGrpc.newBlockingStub(channel).renew(request));
    }
}
