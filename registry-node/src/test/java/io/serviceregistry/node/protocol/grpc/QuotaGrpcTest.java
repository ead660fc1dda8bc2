package io.serviceregistry.node.protocol.grpc;

import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.quota.SetDataLimit;
import io.serviceregistry.node.core.quota.SetQuota;
import io.serviceregistry.proto.v1.ListUsageRequest;
import io.serviceregistry.proto.v1.ListUsageResponse;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.ServiceUsage;
import io.serviceregistry.proto.v1.SetQuotaRequest;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the errors and the usage that callers see. The token "pay" may register payments, and "team" operates the namespace default. */
class QuotaGrpcTest {
    private GrpcApiFixture fixture;

    @BeforeEach
    void open() throws Exception {
        fixture = GrpcApiFixture.open();
        fixture.applyAsOperator(
                register("orders/1"),
                register("orders/2"),
                register("payments/1"),
                register(InstanceSpec.builder(InstanceKey.of("hidden", "secret", "1"))
                        .build()),
                new SetQuota("empty", 5, 0),
                new SetClosed(true),
                grant("root", AccessRule.EVERYTHING),
                grant("team", rule(AccessVerb.OPERATE, "*"), rule(AccessVerb.REGISTER, "*")),
                grant("pay", rule(AccessVerb.REGISTER, "payments")));
    }

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void aRejectionNamesTheLimitAndTheLargestUsersThatTheCallerMaySee() {
        fixture.applyAsOperator(
                new SetDataLimit(fixture.log.views().current().image().scalars().term(), 2_048));

        assertThat(rejection("root"))
                .hasMessageContainingAll("RESOURCE_EXHAUSTED", "limit of 2.0 KiB", "limits.max-data-size")
                .hasMessageMatching(
                        ".*namespaces: default .*, hidden .*services: default/orders .*, default/payments .*, hidden/secret .*");
        assertThat(rejection("pay"))
                .hasMessageMatching(".*every node; largest services: default/payments \\(.{1,8}\\)");
        assertThat(GrpcErrorDetails.info(rejection("pay")).getReason()).isEqualTo("REGISTRY_FULL");
        assertThat(GrpcErrorDetails.info(rejection("pay")).getMetadataMap())
                .containsEntry("limit", "2048")
                .containsEntry("limit_name", "DATA_SIZE")
                .containsEntry("outcome", "not_applied");
    }

    @Test
    void theOperatorOfANamespaceCannotChangeItsQuota() {
        SetQuotaRequest request =
                SetQuotaRequest.newBuilder().setMaxInstances(3).build();

        assertThatThrownBy(() -> quotas("team").setQuota(request)).hasMessageContaining("PERMISSION_DENIED");
        var unused = quotas("root").setQuota(request);
        assertThat(rejection("root"))
                .hasMessageContainingAll("quota of 3 instances", "default/orders")
                .hasMessageNotContaining("hidden");
    }

    @Test
    void listsTheVisibleNamespacesWithDataOrAQuotaInPages() {
        ListUsageRequest.Builder request = ListUsageRequest.newBuilder().setPageSize(2);
        ListUsageResponse first = quotas("root").listUsage(request.build());
        ListUsageResponse ofTeam = quotas("team").listUsage(request.build());
        ListUsageResponse second = quotas("root")
                .listUsage(request.setPageToken(first.getNextPageToken()).build());

        assertThat(describe(first)).containsExactly("default 3/0", "empty 0/5");
        assertThat(describe(second)).containsExactly("hidden 1/0");
        assertThat(second.getNextPageToken()).isEmpty();
        assertThat(describe(ofTeam)).containsExactly("default 3/0");
        assertThat(ofTeam.getLargestServicesList())
                .extracting(ServiceUsage::getService)
                .containsExactly("orders", "payments");
    }

    private static Stream<String> describe(ListUsageResponse page) {
        return page.getNamespacesList().stream()
                .map(each -> each.getNamespace() + ' ' + each.getInstances() + '/' + each.getMaxInstances());
    }

    private Throwable rejection(String caller) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        request.getInstanceBuilder().getKeyBuilder().setService("payments").setInstanceId("new");
        return catchThrowable(() -> RegistrationServiceGrpc.newBlockingStub(fixture.channel(token(caller)))
                .register(request.build()));
    }

    private QuotaServiceGrpc.QuotaServiceBlockingStub quotas(String caller) {
        return QuotaServiceGrpc.newBlockingStub(fixture.channel(token(caller)));
    }
}
