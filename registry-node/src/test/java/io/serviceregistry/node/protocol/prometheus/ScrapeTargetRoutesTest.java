package io.serviceregistry.node.protocol.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.protocol.http.HttpServerFixture;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the scrape targets that Prometheus gets from HTTP service discovery. */
class ScrapeTargetRoutesTest {
    private static final int MAX_BYTES = 4_000;

    private HttpServerFixture http;

    @BeforeEach
    void open() throws Exception {
        http = HttpServerFixture.open(
                ResponseMemoryFixtures.of(2 * MAX_BYTES, new ManualClock()),
                fixture -> new ScrapeTargetRoutes(fixture.discovery(), Runnable::run));
    }

    @AfterEach
    void close() throws Exception {
        http.close();
    }

    @Test
    void everyEndpointOfAHealthyInstanceIsALabelledTarget() throws Exception {
        register(spec("default", "payments", "p/1", "http://10.0.0.7:8080/base", "https://[2001:db8::7]"));
        HttpResponse<String> response = http.get("/prometheus/sd");
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("content-type")).contains("application/json");
        assertThat(response.headers().firstValue("x-registry-age-millis")).contains("250");
        String labels = "\"__meta_registry_held\":\"false\",\"__meta_registry_instance_id\":\"p/1\","
                + "\"__meta_registry_metadata_a_b\":\"first \\\"ü\\\"\",\"__meta_registry_metadata_version\":\"2\","
                + "\"__meta_registry_namespace\":\"default\",\"__meta_registry_scheme\":\"%s\","
                + "\"__meta_registry_service\":\"payments\",\"__meta_registry_status\":\"UP\","
                + "\"__meta_registry_tags\":\",blue,green,\",\"__meta_registry_zone\":\"a\"}}";
        assertThat(response.body())
                .isEqualTo("[{\"targets\":[\"10.0.0.7:8080\"],\"labels\":{\"__meta_registry_endpoint_name\":\"e0\","
                        + labels.formatted("http")
                        + ",{\"targets\":[\"[2001:db8::7]:443\"],\"labels\":{\"__meta_registry_endpoint_name\":\"e1\","
                        + labels.formatted("https") + ']');
    }

    /** Prometheus does not recognize the upper-case scheme HTTPS, and would fall back to http. */
    @Test
    void schemesAndHostsAreInLowerCase() throws Exception {
        register(spec("default", "payments", "p1", "HTTPS://Payments.Example"));
        assertThat(http.get("/prometheus/sd").body())
                .contains("\"payments.example:443\"", "\"__meta_registry_scheme\":\"https\"");
    }

    @Test
    void filtersTargetsLikeDiscovery() throws Exception {
        register(spec("default", "payments", "p1", "http://10.0.0.1:80"));
        register(spec("default", "payments", "p2", "http://10.0.0.2:80").withStatus(DeclaredInstanceStatus.DOWN));
        register(spec("default", "orders", "o1", "http://10.0.0.3:80").withMetadata(Fixtures.metadata("version", "3")));
        register(spec("other", "payments", "x1", "http://10.0.0.4:80"));
        register(spec("default", "quiet", "q1"));
        assertThat(targets("")).containsExactly("10.0.0.3:80", "10.0.0.1:80");
        assertThat(targets("?filter=ALL")).containsExactly("10.0.0.3:80", "10.0.0.1:80", "10.0.0.2:80");
        assertThat(targets("?service=payments")).containsExactly("10.0.0.1:80");
        assertThat(targets("?service=nobody")).isEmpty();
        assertThat(targets("?namespace=other")).containsExactly("10.0.0.4:80");
        assertThat(targets("?selector=version%3D3")).containsExactly("10.0.0.3:80");
        assertThat(targets("?selector=version%3D3&service=payments")).isEmpty();
        assertThat(targets("?endpoint=e0&service=orders")).containsExactly("10.0.0.3:80");
        assertThat(targets("?endpoint=metrics")).isEmpty();
    }

    @Test
    void aCachedListFollowsEveryChange() throws Exception {
        InstanceSpec spec = spec("default", "payments", "p1", "http://10.0.0.1:80");
        assertThat(targets("")).isEmpty();
        register(spec);
        assertThat(targets("")).containsExactly("10.0.0.1:80");
        register(spec.withStatus(DeclaredInstanceStatus.DOWN));
        assertThat(targets("")).isEmpty();
    }

    @Test
    void unreadyNodeReturnsAnErrorInsteadOfAnEmptyList() throws Exception {
        http.readiness.notReady(Optional.of("it starts"));
        problem("", 503, "NOT_READY");
        http.readiness.notReady(Optional.empty());
        http.readiness.diverges("differs at 7");
        problem("", 503, "STATE_DIVERGED");
    }

    @Test
    void servesTargetsWithoutAQuorum() throws Exception {
        register(spec("default", "payments", "p1", "http://10.0.0.1:80"));
        http.barrier = new CompletableFuture<>();
        assertThat(targets("")).containsExactly("10.0.0.1:80");
    }

    @Test
    void rejectsInvalidParameters() throws Exception {
        assertThat(problem("?services=payments", 400, "INVALID_FIELD")
                        .at("/particulars/field")
                        .asText())
                .isEqualTo("services");
        assertThat(problem("?service=a&service=b", 400, "INVALID_FIELD")
                        .at("/particulars/rule")
                        .asText())
                .isEqualTo("at most one");
        problem("?filter=some", 400, "INVALID_FIELD");
        problem("?selector=,", 400, "INVALID_FIELD");
        problem("?service=a%20b", 400, "INVALID_FIELD");
        problem("?namespace=a%20b", 400, "INVALID_FIELD");
    }

    @Test
    void rejectsOversizedListInsteadOfTruncatingIt() throws Exception {
        for (int i = 0; i < 20; i++) {
            register(spec("default", "payments", "p" + i, "http://10.0.0.1:80"));
        }
        assertThat(problem("", 429, "TOO_MANY_TARGETS").at("/particulars/limit").asInt())
                .isEqualTo(MAX_BYTES);
    }

    private List<String> targets(String query) throws Exception {
        HttpResponse<String> response = http.get("/prometheus/sd" + query);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        List<String> targets = new ArrayList<>();
        http.json(response).forEach(group -> targets.add(group.at("/targets/0").asText()));
        return targets;
    }

    private JsonNode problem(String query, int status, String reason) throws Exception {
        HttpResponse<String> response = http.get("/prometheus/sd" + query);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(http.json(response).get("reason").asText()).isEqualTo(reason);
        return http.json(response);
    }

    private void register(InstanceSpec spec) {
        http.log.change(registry -> registry.register(new RegisterInstance(spec, Condition.NONE, 0)));
    }

    private static InstanceSpec spec(String namespace, String service, String id, String... uris) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (String uri : uris) {
            endpoints.add(new Endpoint("e" + endpoints.size(), uri));
        }
        return InstanceSpec.builder(new InstanceKey(new ServiceKey(namespace, service), id))
                .endpoints(endpoints)
                .metadata(new TreeMap<>(Map.of("version", "2", "a-b", "first \"ü\"", "a.b", "second")))
                .tags(List.of("green", "blue"))
                .zone("a")
                .build();
    }
}
