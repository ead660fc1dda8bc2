package io.serviceregistry.node.protocol.simple;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.config.section.WebUiConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.protocol.http.ClusterConfigs;
import io.serviceregistry.node.protocol.http.CrossOriginPolicy;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.HttpServerFixture;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LongForm;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each call of the simple HTTP API over real HTTP. */
class SimpleApiIntegrationTest {
    private static final String USERS = """
            {"service":"user-service","address":"http://10.0.0.7:8080"}""";
    private static final String ORDERS = """
            {"serviceName":"orders","host":"10.0.0.8","port":9000}""";
    private static final String BILLING = """
            {"serviceName":"billing","serviceAddress":"10.0.0.9:3000"}""";

    private HttpServerFixture http;

    @BeforeEach
    void open() throws Exception {
        http = HttpServerFixture.open(fixture ->
                new SimpleApiRoutes(fixture.registrations(), fixture.discovery(), fixture::health, new Random(1)));
    }

    @AfterEach
    void close() throws Exception {
        http.close();
    }

    @Nested
    class Register {
        @Test
        void byServiceAndAddress() throws Exception {
            assertResponse("POST", "/register", USERS, """
                    {"status":"registered","message":"Service user-service registered at http://10.0.0.7:8080"}""");
            assertLease(InstanceKey.of("default", "user-service", "http://10.0.0.7:8080"), 30_000, 30_000);
            assertThat(registered().endpoints()).containsExactly(new Endpoint("", "http://10.0.0.7:8080"));
            assertThat(((RegisterInstance) http.log.lastCommand()).condition()).isEqualTo(Condition.NONE);
        }

        @Test
        void byNameHostAndPort() throws Exception {
            assertResponse("POST", "/register", ORDERS, """
                    {"id":"orders:10.0.0.8:9000","status":"registered",\
                    "message":"Service orders registered at http://10.0.0.8:9000"}""");
            assertLease(InstanceKey.of("default", "orders", "10.0.0.8:9000"), 90_000, 90_000);
            assertThat(registered().endpoints()).containsExactly(new Endpoint("", "http://10.0.0.8:9000"));
        }

        @Test
        void byNameAndAddress() throws Exception {
            HttpResponse<String> response = http.send("POST", "/register", BILLING);
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.body()).isEqualTo("Service billing registered.");
            assertThat(response.headers().firstValue("content-type")).contains("text/plain; charset=utf-8");
            InstanceSpec spec = registered();
            assertThat(spec.key()).isEqualTo(InstanceKey.of("default", "billing", "10.0.0.9:3000"));
            assertThat(spec.ttlMillis()).isEqualTo(InstanceSpec.NO_TTL);
        }

        @ParameterizedTest
        @CsvSource(
                delimiter = '|',
                value = {
                    "'service':'a','address':'http://h:1','ttl_seconds':5",
                    "'serviceName':'a','host':'h','port':1,'ttl_seconds':5",
                    "'serviceName':'a','serviceAddress':'h:1','ttl_seconds':5"
                })
        void theTtlMayBeGiven(String fields) throws Exception {
            http.send("POST", "/register", '{' + fields.replace('\'', '"') + '}');
            assertThat(registered().ttlMillis()).isEqualTo(5_000);
            assertThat(registered().removeAfterMillis()).isEqualTo(5_000);
        }

        @Test
        void storesOptionalFields() throws Exception {
            http.send("POST", "/register", """
                    {"service":"user-service","address":"http://10.0.0.7:8080","metadata":{"version":"2"},
                     "tags":["canary","blue"],"endpoints":[{"type":"amqp","url":"amqp://10.0.0.7:5672"}],
                     "authorizedRoles":[],"weight":7,"ttl_seconds":null,"color":{"of":["no","interest"]}}
                    """);
            InstanceSpec spec = registered();
            assertThat(spec.metadata()).isEqualTo(Map.of("version", "2"));
            assertThat(spec.tags()).containsExactly("blue", "canary");
            assertThat(spec.endpoints())
                    .containsExactly(
                            new Endpoint("", "http://10.0.0.7:8080"), new Endpoint("amqp", "amqp://10.0.0.7:5672"));
            assertThat(spec.weight()).isEqualTo(7);
            assertThat(spec.ttlMillis()).isEqualTo(30_000);
        }

        @Test
        void theSameAddressIsTheSameInstance() throws Exception {
            http.send("POST", "/register", USERS);
            http.send("POST", "/register", USERS);
            http.send("POST", "/register", ORDERS);
            http.send("POST", "/register", """
                    {"service":"orders","address":"10.0.0.8:9000"}""");
            assertThat(http.get("/discover/user-service").body()).contains("\"count\":1");
            assertThat(http.get("/discover/orders").body()).contains("\"count\":1");
        }

        /** By default, curl and PowerShell label a body as a form, and {@code fetch} labels it as plain text. */
        @ParameterizedTest
        @ValueSource(
                strings = {"", "application/x-www-form-urlencoded", "text/plain;charset=UTF-8", "Application/JSON"})
        void acceptsDefaultContentTypesAsJson(String type) throws Exception {
            HttpRequest.Builder request = http.request("/register").POST(BodyPublishers.ofString(USERS));
            if (!type.isEmpty()) {
                request.header("content-type", type);
            }
            assertThat(http.send(request).statusCode()).isEqualTo(200);
        }

        /** A page of another origin can send a form-typed body without a CORS preflight. */
        @Test
        void rejectsCrossOriginRegistration() throws Exception {
            HttpRoutes small = new SimpleApiRoutes(http.registrations(), http.discovery(), http::health, new Random(1));
            try (HttpServerFixture guarded = HttpServerFixture.open(fixture -> server -> {
                new CrossOriginPolicy(
                                ClusterConfigs.withHttpAddresses("127.0.0.2:7501"),
                                NodeTlsMode.OFF,
                                WebUiConfig.DEFAULT)
                        .addTo(server);
                small.addTo(server);
            })) {
                HttpResponse<String> response = guarded.send(guarded.request("/register")
                        .header("origin", "http://other.example")
                        .header("content-type", "application/x-www-form-urlencoded")
                        .POST(BodyPublishers.ofString(USERS)));
                assertThat(response.statusCode()).isEqualTo(403);
                assertThat(http.log.submitted()).isEmpty();
            }
        }

        @Test
        void coercesStringsAndNumbers() throws Exception {
            assertThat(http.send("POST", "/register/", """
                            {"serviceName":"orders","host":"10.0.0.8","port":"9000","ttl_seconds":"60","weight":"7",
                             "tags":["blue",2,true,null],"authorizedRoles":null,
                             "metadata":{"version":1.10,"build":12345678901234567890,"canary":true,"owner":null}}
                            """).statusCode()).isEqualTo(200);
            InstanceSpec spec = registered();
            assertThat(spec.key().instanceId()).isEqualTo("10.0.0.8:9000");
            assertThat(spec.ttlMillis()).isEqualTo(60_000);
            assertThat(spec.weight()).isEqualTo(7);
            assertThat(spec.tags()).containsExactly("2", "blue", "true");
            assertThat(spec.metadata())
                    .isEqualTo(Map.of("version", "1.10", "build", "12345678901234567890", "canary", "true"));
        }

        /** Covers the encodings that Windows editors and shells use. */
        @ParameterizedTest
        @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
        void readsUtf8AndUtf16(String encoding) throws Exception {
            String text = "{\"service\":\"a\",\"address\":\"h:1\",\"metadata\":{\"owner\":\"Müller €\"}}";
            for (String mark : List.of("", "\uFEFF")) {
                assertThat(http.send(http.request("/register")
                                        .header("content-type", "application/json; charset=" + encoding)
                                        .POST(BodyPublishers.ofByteArray((mark + text).getBytes(encoding))))
                                .statusCode())
                        .isEqualTo(200);
                assertThat(registered().metadata()).containsEntry("owner", "Müller €");
            }
        }

        @ParameterizedTest
        @CsvSource({"::1", "[::1]"})
        void anIpv6AddressIsAHost(String host) throws Exception {
            assertThat(http.send("POST", "/register", ORDERS.replace("10.0.0.8", host))
                            .body())
                    .contains("\"id\":\"orders:::1:9000\"");
            assertThat(registered().endpoints()).containsExactly(new Endpoint("", "http://[::1]:9000"));
            assertThat(http.json(http.get("/services/orders/instances"))
                            .at("/0/host")
                            .asText())
                    .isEqualTo("::1");
            assertResponse("PUT", "/heartbeat/orders:::1:9000", "", """
                    {"id":"orders:::1:9000","status":"ok"}""");
        }

        private InstanceSpec registered() {
            return ((RegisterInstance) http.log.lastCommand()).spec();
        }

        private void assertLease(InstanceKey key, long ttlMillis, long removeAfterMillis) {
            assertThat(registered().key()).isEqualTo(key);
            assertThat(registered().ttlMillis()).isEqualTo(ttlMillis);
            assertThat(registered().removeAfterMillis()).isEqualTo(removeAfterMillis);
        }
    }

    @Nested
    class Heartbeat {
        @Test
        void byServiceAndAddress() throws Exception {
            http.send("POST", "/register", USERS);
            assertResponse("POST", "/heartbeat", USERS, """
                    {"status":"ok","message":"Heartbeat of user-service received from http://10.0.0.7:8080"}""");
        }

        @Test
        void byId() throws Exception {
            String id =
                    http.json(http.send("POST", "/register", ORDERS)).get("id").asText();
            assertResponse("PUT", "/heartbeat/" + id, "", """
                    {"id":"orders:10.0.0.8:9000","status":"ok"}""");
        }

        @Test
        void revivesAnExpiredInstance() throws Exception {
            http.send("POST", "/register", USERS);
            advanceAndExpire(30_000);
            assertThat(http.get("/discover/user-service").body()).contains("\"count\":0");
            assertThat(http.send("POST", "/heartbeat", USERS).statusCode()).isEqualTo(200);
            assertThat(http.get("/discover/user-service").body()).contains("\"count\":1");
        }

        @Test
        void ofARemovedInstanceIsNotFound() throws Exception {
            http.send("POST", "/register", USERS);
            advanceAndExpire(30_000);
            advanceAndExpire(30_000);
            assertProblem(
                    http.send("POST", "/heartbeat", USERS),
                    404,
                    "INSTANCE_NOT_FOUND",
                    "no instance default/user-service/http://10.0.0.7:8080");
        }

        @Test
        void byTheIdOfAnotherRegistryIsNotFound() throws Exception {
            assertProblem(
                    http.send("PUT", "/heartbeat/6f1ad5c2-13a4", ""),
                    404,
                    "INSTANCE_NOT_FOUND",
                    "no instance has the id \"6f1ad5c2-13a4\"");
        }
    }

    @Nested
    class Deregister {
        @Test
        void byServiceAndAddress() throws Exception {
            http.send("POST", "/register", USERS);
            assertResponse("POST", "/deregister", USERS, """
                    {"status":"deregistered","message":"Service user-service deregistered at http://10.0.0.7:8080"}""");
            assertThat(http.get("/discover/user-service").statusCode()).isEqualTo(404);
            assertProblem(http.send("POST", "/deregister", USERS), 404, "INSTANCE_NOT_FOUND", "no such instance");
        }

        @Test
        void byNameAndAddressFailsIfNothingIsRemoved() throws Exception {
            http.send("POST", "/register", BILLING);
            HttpResponse<String> response = http.send("POST", "/deregister", BILLING);
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.body()).isEqualTo("Service billing deregistered.");
            assertProblem(http.send("POST", "/deregister", BILLING), 404, "INSTANCE_NOT_FOUND", "no such instance");
            assertThat(((DeregisterInstance) http.log.lastCommand()).leaseId()).isZero();
        }

        @Test
        void byId() throws Exception {
            http.send("POST", "/register", ORDERS);
            assertResponse("DELETE", "/deregister/orders:10.0.0.8:9000", "", """
                    {"id":"orders:10.0.0.8:9000","status":"deregistered"}""");
            assertProblem(
                    http.send("DELETE", "/deregister/orders:10.0.0.8:9000", ""),
                    404,
                    "INSTANCE_NOT_FOUND",
                    "no such instance");
        }

        @Test
        void byAnIdWithSlashesInIt() throws Exception {
            http.send("POST", "/register", USERS);
            assertResponse("DELETE", "/deregister/user-service:http:%2F%2F10.0.0.7:8080", "", """
                    {"id":"user-service:http://10.0.0.7:8080","status":"deregistered"}""");
        }
    }

    /** A 404 would make the client register again. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "PUT /heartbeat/user-service:http://10.0.0.7:8080",
                "PUT /heartbeat/user-service%3Ahttp%3A//10.0.0.7%3A8080",
                "DELETE /deregister/user-service:http:/10.0.0.7:8080",
                "DELETE /deregister/user-service:10.0.0.7:8080/base",
                "GET /v1/namespaces/default/services/user-service/instances/http://10.0.0.7:8080"
            })
    void unencodedIdGetsBadRequestWithAHint(String request) throws Exception {
        String[] parts = request.split(" ");
        HttpResponse<String> response = http.send(parts[0], parts[1], "");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(http.json(response).get("detail").asText())
                .endsWith("a name in a path must be percent-encoded, each / in it as %2F");
    }

    /** Slashes and dots within an id must not act as path separators or traversal steps. */
    @ParameterizedTest
    @ValueSource(
            strings = {"http://h:1/a/../b", "http://h:1/..", "x://h:1/;v=1", "http://h:1/a?b=..#c", "http://h:1/+%2F"})
    void everyRegisteredIdWorksInAPath(String address) throws Exception {
        String instance = "{\"service\":\"..\",\"address\":\"" + address + "\"}";
        assertThat(http.send("POST", "/register", instance).statusCode()).isEqualTo(200);
        assertThat(http.get("/discover/%2E%2E").body()).contains("\"count\":1");
        assertThat(http.get("/services/..%20/instances/").body()).contains("\"id\":\"..:");
        String id =
                http.json(http.get("/services/%2E%2E/instances")).at("/0/id").asText();
        String path = URLEncoder.encode(id, StandardCharsets.UTF_8);
        assertThat(http.send("PUT", "/heartbeat/" + path, "").statusCode()).isEqualTo(200);
        assertThat(http.send("DELETE", "/deregister/" + path + '/', "").statusCode())
                .isEqualTo(200);
        assertThat(http.get("/discover/%2E%2E").statusCode()).isEqualTo(404);
    }

    @Nested
    class Discover {
        @Test
        void returnsAddressesAndUptime() throws Exception {
            http.send("POST", "/register", BILLING);
            http.log.change(registry -> registry.advance(12_345));
            assertResponse("GET", "/discover/billing", "", """
                    {"service":"billing","instances":[{"address":"10.0.0.9:3000","uptime_seconds":12}],"count":1}""");
        }

        @Test
        void findsInstancesRegisteredThroughOtherApis() throws Exception {
            http.log.change(registry -> registry.register("payments/i-1"));
            assertResponse("GET", "/discover/payments", "", """
                    {"service":"payments","instances":[{"address":"http://10.0.0.7:8080","uptime_seconds":0}],"count":1}""");
            assertThat(http.send("PUT", "/heartbeat/payments:i-1", "").statusCode())
                    .isEqualTo(200);
        }

        @Test
        void unknownServiceIsNotFound() throws Exception {
            assertProblem(
                    http.get("/discover/nobody"), 404, "INSTANCE_NOT_FOUND", "no instance of nobody is registered");
            assertThat(http.get("/services/nobody/instances").statusCode()).isEqualTo(404);
        }

        @Test
        void flagsInstancesUnderSelfPreservation() throws Exception {
            http.log.change(registry -> {
                registry.registerMany("payments", 5, 30_000, 30_000);
                registry.advance(30_000);
                registry.expireAll();
                assertThat(registry.holds("payments")).isTrue();
            });
            JsonNode response = http.json(http.get("/discover/payments"));
            assertThat(response.get("count").asInt()).isEqualTo(5);
            assertThat(response.at("/instances/0/held").asBoolean()).isTrue();
        }

        @Test
        void byTagAndMetadata() throws Exception {
            register("10.0.0.1:80", "\"tags\":[\"blue\",\"canary\"],\"metadata\":{\"version\":\"1\"}");
            register("10.0.0.2:80", "\"tags\":[\"blue\"],\"metadata\":{\"version\":\"2\",\"note\":\"a \\\"b\\\", c\"}");
            assertThat(addresses("?tag=blue")).containsExactly("10.0.0.1:80", "10.0.0.2:80");
            assertThat(addresses("?tag=blue&tag=canary")).containsExactly("10.0.0.1:80");
            assertThat(addresses("?meta.version=2")).containsExactly("10.0.0.2:80");
            assertThat(addresses("?meta.note=a%20%22b%22,%20c")).containsExactly("10.0.0.2:80");
            assertThat(addresses("?tag=canary&meta.version=2")).isEmpty();
            assertThat(addresses("?selector=blue,!canary")).containsExactly("10.0.0.2:80");
            assertThat(addresses("?selector=version=2&tag=canary")).isEmpty();
            assertThat(addresses("?selector=&tag=canary")).containsExactly("10.0.0.1:80");
            assertThat(addresses("?limit=1")).containsExactly("10.0.0.1:80");
            assertThat(addresses("?colour=red")).hasSize(2);
        }

        @Test
        void inRoundRobinOrRandomOrder() throws Exception {
            for (int i = 1; i <= 3; i++) {
                register("10.0.0." + i + ":80", "\"tags\":[]");
            }
            for (String first : List.of("10.0.0.1:80", "10.0.0.2:80", "10.0.0.3:80", "10.0.0.1:80")) {
                assertThat(addresses("?order=round_robin&limit=1")).containsExactly(first);
            }
            assertThat(addresses("?order=random"))
                    .containsExactlyInAnyOrder("10.0.0.1:80", "10.0.0.2:80", "10.0.0.3:80");
            assertThat(http.json(http.get("/services/orders/instances?order=round_robin&limit=1"))
                            .at("/0/host")
                            .asText())
                    .isEqualTo("10.0.0.2");
        }

        @Test
        void localReadReportsItsAge() throws Exception {
            http.send("POST", "/register", USERS);
            assertThat(age("/discover/user-service")).isEmpty();
            assertThat(age("/discover/user-service?consistency=local")).contains("250");
            assertThat(age("/services")).isEmpty();
            assertThat(age("/services?consistency=local")).contains("250");
        }

        private void register(String address, String more) throws Exception {
            http.send("POST", "/register", "{\"service\":\"orders\",\"address\":\"" + address + "\"," + more + '}');
        }

        private List<String> addresses(String query) throws Exception {
            return http.json(http.get("/discover/orders" + query)).findValuesAsText("address");
        }

        private Optional<String> age(String path) throws Exception {
            return http.get(path).headers().firstValue("x-registry-age-millis");
        }
    }

    @Nested
    class Services {
        @Test
        void asCounts() throws Exception {
            http.send("POST", "/register", USERS);
            advanceAndExpire(30_000);
            http.send("POST", "/register", USERS.replace("10.0.0.7", "10.0.0.6"));
            http.send("POST", "/register", BILLING);
            assertResponse("GET", "/services", "", """
                    {"services":{"billing":{"total_instances":1,"active_instances":1},\
                    "user-service":{"total_instances":2,"active_instances":1}},"total_services":2}""");
        }

        @Test
        void asAddresses() throws Exception {
            http.send("POST", "/register", BILLING);
            http.send("POST", "/register", USERS);
            advanceAndExpire(30_000);
            assertResponse("GET", "/services?format=addresses", "", """
                    {"billing":["10.0.0.9:3000"],"user-service":[]}""");
        }

        @Test
        @LongForm
        void listsAllPages() throws Exception {
            // Registers three pages of services in one log entry, because the whole state is checked after each entry.
            http.log.change(registry -> registry.applyTogether(IntStream.range(0, 2_100)
                    .mapToObj(i -> Fixtures.register("s-" + i + "/i-1"))
                    .toArray(Command[]::new)));
            JsonNode counts = http.json(http.get("/services"));
            assertThat(counts.get("total_services").asInt()).isEqualTo(2_100);
            assertThat(counts.get("services").size()).isEqualTo(2_100);
        }

        @Test
        void withTheirInstances() throws Exception {
            http.send("POST", "/register", """
                    {"serviceName":"orders","host":"10.0.0.8","port":9000,"tags":["blue"],"metadata":{"version":"2"}}""");
            assertResponse("GET", "/services/orders/instances", "", """
                    [{"id":"orders:10.0.0.8:9000","host":"10.0.0.8","port":9000,"address":"http://10.0.0.8:9000",\
                    "status":"UP","uptime_seconds":0,"weight":100,"tags":["blue"],"metadata":{"version":"2"},\
                    "endpoints":[{"type":"http","url":"http://10.0.0.8:9000"}]}]""");
        }
    }

    @Test
    void healthReportsReadiness() throws Exception {
        assertResponse("GET", "/health", "", """
                {"status":"healthy","node":"n1","role":"leader"}""");
        http.readiness.notReady(Optional.of("it has not caught up"));
        HttpResponse<String> response = http.get("/health");
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).isEqualTo("""
                {"status":"unhealthy","reason":"it has not caught up","node":"n1","role":"leader"}""");
    }

    private void advanceAndExpire(long millis) {
        http.log.change(registry -> {
            registry.advance(millis);
            registry.expireAll();
            registry.endDue();
        });
    }

    private void assertResponse(String method, String path, String body, String expected) throws Exception {
        HttpResponse<String> response = http.send(method, path, body);
        assertThat(response.body()).isEqualTo(expected);
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("content-type").orElse("")).startsWith("application/json");
    }

    private void assertProblem(HttpResponse<String> response, int status, String reason, String detail)
            throws Exception {
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.headers().firstValue("content-type")).contains("application/problem+json");
        assertThat(http.json(response).get("reason").asText()).isEqualTo(reason);
        assertThat(http.json(response).get("detail").asText()).isEqualTo(detail);
    }
}
