package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.GetDiagnosticsRequest;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.ListLossesRequest;
import io.serviceregistry.proto.v1.ListLossesResponse;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests that every node reports a zone outage alike, after its instances are removed and all nodes have restarted. */
@LongForm
class OutageEvidenceClusterTest {
    private static final int SERVICES = 300;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.serviceregistry.node");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void recordTheLog() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopRecording() {
        logger.detachAppender(log);
    }

    @Test
    void theEvidenceSurvivesARestartOnEveryNode(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(3, directory, InProcessCluster.QUICK_STOP)) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> assertThat(losses(cluster, "n1").getTotal()).isZero());
            register(cluster, "eu-1a", 3_600_000);
            register(cluster, "eu-1c", 1_000);
            ListLossesResponse before =
                    await().atMost(TIMEOUT).until(() -> losses(cluster, "n1"), losses -> losses.getTotal() == SERVICES);
            assertThat(before.getMassExpiriesList())
                    .extracting(each -> each.getSummary())
                    .containsExactly("300 leases expired in eu-1c");
            assertThat(before.getInstancesList())
                    .allMatch(each -> each.getRemoved() && each.getEndpoint().endsWith(".eu-1c.test:80"));

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(log.list.toString())
                            .contains(
                                    "EXPIRED in eu-1c at http://s7.eu-1c.test:80",
                                    "Mass expiry: 300 leases expired in eu-1c"));
            var reports = DiagnosticsServiceGrpc.newBlockingStub(cluster.channel("n1"))
                    .getDiagnostics(GetDiagnosticsRequest.getDefaultInstance());
            assertThat(reports.getReportsOrThrow("metrics.txt"))
                    .contains("registry_lease_expiries_total 300", "registry_instances_lost 300");
            assertThat(reports.getReportsOrThrow("events.txt")).containsOnlyOnce("MASS_EXPIRY 300 leases");
            assertThat(reports.getReportsOrThrow("losses.txt")).hasLineCount(SERVICES);

            for (String id : cluster.ids()) {
                cluster.stop(id);
                cluster.start(id);
                await().atMost(TIMEOUT)
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(losses(cluster, id)).isEqualTo(before));
            }
        }
    }

    private static void register(InProcessCluster cluster, String zone, long ttlMillis) {
        var stub = RegistrationServiceGrpc.newFutureStub(cluster.channel("n1"));
        List<Future<RegisterResponse>> responses = new ArrayList<>();
        for (int i = 0; i < SERVICES; i++) {
            RegisterRequest.Builder request = RegisterRequest.newBuilder();
            var instance = request.getInstanceBuilder().setZone(zone);
            instance.getKeyBuilder().setService("s" + i).setInstanceId(zone);
            instance.addEndpointsBuilder().setUri("http://s" + i + '.' + zone + ".test:80");
            instance.getLeaseBuilder().setTtlMillis(ttlMillis).setRemoveAfterMillis(0);
            responses.add(stub.register(request.build()));
        }
        responses.forEach(response -> assertThat(response).succeedsWithin(TIMEOUT));
    }

    private static ListLossesResponse losses(InProcessCluster cluster, String id) {
        return IncidentServiceGrpc.newBlockingStub(cluster.channel(id))
                .listLosses(ListLossesRequest.getDefaultInstance())
                .toBuilder()
                .clearHeader()
                .build();
    }
}
