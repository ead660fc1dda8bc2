package io.serviceregistry.node.protocol.xds;

import static io.serviceregistry.node.protocol.xds.TestXdsClient.CDS;
import static io.serviceregistry.node.protocol.xds.TestXdsClient.EDS;
import static io.serviceregistry.node.protocol.xds.TestXdsClient.LDS;
import static io.serviceregistry.node.protocol.xds.TestXdsClient.addresses;
import static io.serviceregistry.node.protocol.xds.TestXdsClient.names;
import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the responses that depend on the client's library. The lane xds tests their effect on the real libraries. */
class XdsClientWorkaroundsIntegrationTest {
    private GrpcApiFixture fixture;

    @BeforeEach
    void open() throws Exception {
        fixture = GrpcApiFixture.open();
        fixture.applyAsOperator(Fixtures.register(InstanceSpec.builder(Fixtures.key("orders/1"))
                .endpoints(List.of(new Endpoint("", "http://10.0.0.1")))
                .build()));
    }

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void aClusterOfJavaDelegatesToTheEmptyClusterWhileItHasNoEndpoint() {
        String empty = XdsConfigEncoder.EMPTY_CLUSTER;
        TestXdsClient client = client("gRPC Java").subscribe(CDS, "orders", "orders~endpoint=none", empty);
        assertThat(emptied(client.accept(CDS))).containsExactly("orders~endpoint=none");
        assertThat(names(client.subscribe(EDS, empty).accept(EDS))).containsExactly(empty);

        fixture.applyAsOperator(Fixtures.updateStatus("orders/1", 0, DeclaredInstanceStatus.DRAINING));
        assertThat(emptied(client.accept(CDS))).containsExactly("orders", "orders~endpoint=none");

        fixture.applyAsOperator(Fixtures.updateStatus("orders/1", 0, DeclaredInstanceStatus.UP));
        assertThat(emptied(client.accept(CDS))).containsExactly("orders~endpoint=none");
    }

    @Test
    void nodeJsGetsADeniedServiceAsAnEmptyOne() {
        fixture.applyAsOperator(new SetClosed(true), grant("shop", rule(AccessVerb.DISCOVER, "pay")));
        TestXdsClient client = client("gRPC Node Pure JS").withMetadata("token", token("shop"));

        for (String type : List.of(LDS, CDS, EDS)) {
            JsonNode response = client.subscribe(type, "orders").accept(type);
            assertThat(names(response)).containsExactly("orders");
            assertThat(addresses(response)).isEmpty();
        }
        assertThat(fixture.xds.counters().omissions(XdsOmission.DENIED_NAME)).isEqualTo(1);
    }

    @Test
    void nodeJsGetsAnInvalidListenerForEachNameBeforeItsStreamIsRejected() {
        fixture.ageMillis = OptionalLong.of(15_001);
        TestXdsClient client =
                client("gRPC Node Pure JS").subscribe(LDS, "orders").subscribe(LDS, "orders", "pay");

        assertThat(names(client.accept(LDS))).containsExactly("orders");
        JsonNode last = client.accept(LDS);

        assertThat(names(last)).containsExactlyInAnyOrder("orders", "pay");
        assertThat(last.findValue("api_listener")).isNull();
        assertThat(client.awaitStatus()).startsWith("UNAVAILABLE: NOT_FRESH_ENOUGH");
    }

    private TestXdsClient client(String library) {
        return new TestXdsClient(fixture.channel("")).withUserAgent(library);
    }

    private static List<String> emptied(JsonNode response) {
        return response.findParents("cluster_type").stream()
                .map(cluster -> cluster.get("name").asText())
                .toList();
    }
}
