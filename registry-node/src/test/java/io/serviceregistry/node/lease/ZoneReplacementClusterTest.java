package io.serviceregistry.node.lease;

import static io.serviceregistry.node.testkit.NodeProcessSteps.TIMEOUT;
import static io.serviceregistry.node.testkit.NodeProcessSteps.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.DrainRequest;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.InstanceGroup;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.SetQuotaRequest;
import io.serviceregistry.proto.v1.ShiftTrafficRequest;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.TrafficServiceGrpc;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows a service on a real node from the loss of the zone that gets all calls until its replacement, in a full namespace. */
class ZoneReplacementClusterTest {
    private static final int LONG_TTL_MILLIS = 600_000;

    @Test
    void deadInstancesDisplaceNeitherTheOldVersionNorTheirReplacements(@TempDir Path directory) {
        try (NodeProcesses nodes = NodeProcesses.started(1, directory)) {
            String address = nodes.address("n1");
            awaitNewestLevel(address);
            setQuotaAndShare(address);
            register(address, "blue", "1", 4, LONG_TTL_MILLIS);
            RenewRequest green = RenewRequest.newBuilder()
                    .addAllLeaseIds(register(address, "green", "2", 6, 2_000))
                    .build();
            // Gives the leases one deadline, however long their registration took.
            call(
                    address,
                    channel -> RegistrationServiceGrpc.newBlockingStub(channel).renew(green));

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(discover(
                                    address,
                                    DiscoverRequest.newBuilder().setFilter(InstanceFilter.INSTANCE_FILTER_ALL)))
                            .filteredOn(Instance::getHeld)
                            .hasSize(6));
            assertThat(offered(address)).hasSize(4).noneMatch(Instance::getHeld);
            assertThat(offered(address, "green"))
                    .as("for a caller in the lost zone")
                    .hasSize(4)
                    .noneMatch(Instance::getHeld);
            assertThatThrownBy(() -> drainIfAvailable(address, "blue"))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            error ->
                                    assertThat(error.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION));

            register(address, "red", "2", 6, LONG_TTL_MILLIS);
            assertThat(offered(address))
                    .hasSize(6)
                    .allMatch(each -> each.getSpec().getZone().equals("red"));
            drainIfAvailable(address, "blue");
        }
    }

    private static void awaitNewestLevel(String address) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(call(
                                        address,
                                        channel -> AdminServiceGrpc.newBlockingStub(channel)
                                                .status(StatusRequest.getDefaultInstance()))
                                .getFeatureLevel())
                        .isEqualTo(FeatureLevel.NEWEST));
    }

    private static void setQuotaAndShare(String address) {
        SetQuotaRequest quota = SetQuotaRequest.newBuilder()
                .setNamespace("default")
                .setMaxInstances(10)
                .build();
        call(address, channel -> QuotaServiceGrpc.newBlockingStub(channel).setQuota(quota));
        ShiftTrafficRequest share = ShiftTrafficRequest.newBuilder()
                .setService("web")
                .setSelector("version=2")
                .setSharePercent(100)
                .build();
        call(address, channel -> TrafficServiceGrpc.newBlockingStub(channel).shiftTraffic(share));
    }

    private static void drainIfAvailable(String address, String zone) {
        DrainRequest request = DrainRequest.newBuilder()
                .setGroup(InstanceGroup.newBuilder().setNamespace("default").setZone(zone))
                .setStatus(EffectiveStatus.EFFECTIVE_STATUS_DRAINING)
                .setIfAvailable(true)
                .build();
        call(address, channel -> TrafficServiceGrpc.newBlockingStub(channel).drain(request));
    }

    private static List<Instance> offered(String address) {
        return offered(address, "");
    }

    private static List<Instance> offered(String address, String preferredZone) {
        return discover(address, DiscoverRequest.newBuilder().setPreferredZone(preferredZone));
    }

    private static List<Instance> discover(String address, DiscoverRequest.Builder query) {
        DiscoverRequest request = query.setService("web").build();
        return call(
                        address,
                        channel -> DiscoveryServiceGrpc.newBlockingStub(channel).discover(request))
                .getInstancesList();
    }

    private static List<Long> register(String address, String zone, String version, int count, int ttlMillis) {
        List<Long> leases = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            RegisterRequest.Builder request = RegisterRequest.newBuilder();
            request.getInstanceBuilder().setZone(zone).putMetadata("version", version);
            request.getInstanceBuilder().getKeyBuilder().setService("web").setInstanceId(zone + i);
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
}
