package io.serviceregistry.node.protocol.eureka;

import static io.serviceregistry.node.protocol.eureka.EurekaApiFixture.spec;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.protocol.eureka.EurekaTestClient.Response;
import io.serviceregistry.node.protocol.http.UnescapedQueries;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the write endpoints of the Eureka API. */
class EurekaInstanceWriterTest {
    @AutoClose
    private final EurekaApiFixture api = new EurekaApiFixture();

    private final EurekaTestClient client = api.client;

    @Test
    void mapsAnInstanceToAndFromOtherProtocols() {
        client.register(
                "ORDERS/a",
                "'securePort': {'$': '8443', '@enabled': true}, 'leaseInfo': {'durationInSecs': 10000},"
                        + " 'metadata': {'zone': 'eu-1a', 'weight': 3, 'tags': 'v2, blue', 'a b': 'kept aside'}");
        InstanceSpec stored = api.stored("orders/a");
        assertThat(stored.endpoints())
                .extracting(Endpoint::uri)
                .containsExactly("https://h1:8443", "http://h1:8080", "https://10.0.0.7:8443");
        assertThat(stored.metadata()).containsOnlyKeys("zone", "weight", "tags");
        assertThat(stored.tags()).containsExactly("blue", "v2");
        assertThat(stored.zone()).isEqualTo("eu-1a");
        assertThat(stored.weight()).isEqualTo(300);
        assertThat(stored.ttlMillis()).isEqualTo(20_000_000);

        api.apply(Fixtures.updateStatus("orders/a", 0, DeclaredInstanceStatus.DRAINING));
        api.apply(Fixtures.updateMetadata("orders/a", 0, "k", "v"));
        assertThat(api.listedStatus("ORDERS/a")).isEqualTo("OUT_OF_SERVICE UNKNOWN");
        assertThat(client.get("/instances/a").json().at("/instance/metadata"))
                .isEqualTo(EurekaTestClient.parse(
                        "{'a b': 'kept aside', 'k': 'v', 'weight': '3', 'registry-listed-weight': '3'}"));
    }

    @Test
    void writingBackTheWeightOfAnOverrideKeepsTheRegisteredOne() {
        WeightScope scope = new WeightScope(Fixtures.service("orders"), "a", "");
        client.register("ORDERS/a", "'metadata': {'weight': 3}");
        api.apply(new SetWeightOverride(scope, 11, "", "", 0));
        assertThat(client.get("/instances/a")
                        .json()
                        .at("/instance/metadata/weight")
                        .asInt())
                .isEqualTo(11);

        client.register("ORDERS/a", "'metadata': {'weight': 11}");
        api.apply(SetWeightOverride.clear(scope));

        assertThat(api.stored("orders/a").weight()).isEqualTo(300);
    }

    @ParameterizedTest
    @CsvSource({"b, 5, false", "b, 5, true", "a, 300, false", "a, 300, true", "a, 37, false"})
    void writingAnInstanceBackKeepsItsWeight(String overridden, int weight, boolean readIsOutdated) {
        client.register("ORDERS/a", "'metadata': {'k': 'v'}");
        client.register("ORDERS/b", "'metadata': {}");
        InstanceSpec before = api.stored("orders/a");
        WeightScope scope = new WeightScope(Fixtures.service("orders"), overridden, "");
        api.apply(new SetWeightOverride(scope, weight, "", "", 0));
        String read = client.get("/instances/a").body();
        if (readIsOutdated) {
            api.apply(new SetWeightOverride(scope, 50, "", "", 0));
        }

        assertThat(client.send("POST", "/apps/ORDERS", read).status()).isEqualTo(204);
        api.apply(SetWeightOverride.clear(scope));

        assertThat(api.stored("orders/a")).isEqualTo(before);
    }

    @Test
    void aWeightThatIsEditedAfterAReadTakesEffect() {
        client.register("ORDERS/a", "'metadata': {}");
        api.register(spec("orders/b").weight(5));

        client.send(
                "POST",
                "/apps/ORDERS",
                client.get("/instances/a").body().replace("\"weight\":\"20\"", "\"weight\":\"2\""));

        assertThat(api.stored("orders/a").weight()).isEqualTo(200);
        assertThat(api.stored("orders/a").metadata()).containsOnlyKeys("weight");
    }

    @Test
    void writingBackADrainedInstanceOrOneOfAnotherProtocolChangesNothing() {
        client.register("ORDERS/a", "'metadata': {}");
        api.register(spec("orders/b").weight(37).zone("z"));
        for (String id : List.of("a", "b")) {
            InstanceSpec before = api.stored("orders/" + id);
            api.apply(Fixtures.override("orders/" + id, DeclaredInstanceStatus.DRAINING));

            assertThat(client.send(
                                    "POST",
                                    "/apps/ORDERS",
                                    client.get("/instances/" + id).body())
                            .status())
                    .isEqualTo(204);

            assertThat(api.stored("orders/" + id)).isEqualTo(before);
        }
    }

    @Test
    void aPortMayHaveTheFieldNamesOfTheJavaClass() {
        client.register(
                "ORDERS/a", "'port': {'port': 80, 'enabled': false}, 'securePort': {'port': 443, 'enabled': true}");

        assertThat(api.stored("orders/a").endpoints())
                .extracting(Endpoint::uri)
                .containsExactly("https://h1:443", "https://10.0.0.7:443");
    }

    @Test
    void xmlMustBeUtf8WhateverItDeclares() {
        String xml = """
                <?xml version="1.0" encoding="ISO-8859-1"?>
                <instance><instanceId>a</instanceId><hostName>h</hostName><app>ORDERS</app><ipAddr>10.0.0.7</ipAddr>
                <dataCenterInfo><name>MyOwn</name></dataCenterInfo><metadata><by>M\u00fcller</by></metadata></instance>""";

        assertThat(client.send("POST", "/apps/ORDERS", xml.getBytes(StandardCharsets.ISO_8859_1))
                        .status())
                .isEqualTo(400);
        assertThat(client.send("POST", "/apps/ORDERS", xml.getBytes(StandardCharsets.UTF_8))
                        .status())
                .isEqualTo(204);
        assertThat(api.stored("orders/a").metadata()).containsEntry("by", "M\u00fcller");
    }

    @Test
    void acceptsAnUnencodedSlashInAConsulInstanceId() {
        for (String id : List.of("10.0.0.8/web", "host/status-page")) {
            api.register(spec("web/any").key(InstanceKey.of("default", "web", id)));
            String path = "/apps/WEB/" + id;

            assertThat(client.status("PUT", path + "/status?value=DOWN")).isEqualTo(200);
            assertThat(api.listedStatus("WEB/" + id)).isEqualTo("DOWN DOWN");
            assertThat(client.status("DELETE", path + "/status")).isEqualTo(200);
            assertThat(client.status("PUT", path + "/metadata?k=v")).isEqualTo(200);
            assertThat(client.get("/instances/" + id).findValues("k")).containsExactly("v");
            assertThat(client.status("DELETE", path)).isEqualTo(200);
        }
    }

    @Test
    void idsAreDecodedOnceAndDefaultToTheHostOrAmazonInstanceId() {
        for (String id : List.of("test#1.[3.?]!", "h:o:80", "a/../b;c", "100%25", "a+b", "Jörg s laptop")) {
            client.register("ORDERS/" + id, "");
            String path = "/apps/orders/" + URLEncoder.encode(id, UTF_8).replace("+", "%20");
            assertThat(client.status("PUT", path)).as(id).isEqualTo(200);
            assertThat(client.get(path).findValues("instanceId")).containsExactly(id);
            assertThat(client.status("DELETE", path)).isEqualTo(200);
        }
        client.register("ORDERS/", "");
        client.register(
                "ORDERS/",
                "'dataCenterInfo': {'name': 'Amazon', 'metadata': {'instance-id': 'i-7', 'availability-zone': 'z'}}");
        assertThat(client.get("/apps").findValues("instanceId")).containsExactly("h1", "i-7");
        assertThat(client.get("/instances/i-7").findValues("@class")).containsExactly("com.netflix.appinfo.AmazonInfo");
        assertThat(api.stored("orders/i-7").zone()).isEqualTo("z");
    }

    @Test
    void heartbeatsRenewTheLeaseWithoutChangingTheRevision() {
        client.register("ORDERS/a", "");
        client.register("ORDERS/silent", "");
        long revision = api.revision();
        api.advance(20_000);
        assertThat(client.status("PUT", "/apps/ORDERS/a?status=DOWN&lastDirtyTimestamp=99"))
                .isEqualTo(200);
        assertThat(client.status("PUT", "/apps/ORDERS/silent?lastDirtyTimestamp=101"))
                .isEqualTo(404);
        assertThat(api.revision()).isEqualTo(revision);
        api.advance(179_000); // just under twice the default lease duration
        api.node.log.change(StateMachineDriver::expireAll);
        assertThat(client.get("/apps").findValues("instanceId")).containsExactly("a");
        for (String call :
                List.of("PUT ", "DELETE ", "GET ", "PUT /status?value=UP", "DELETE /status", "PUT /metadata?a=b")) {
            String[] words = call.split(" ", 2);
            assertThat(client.status(words[0], "/apps/ORDERS/silent" + words[1]))
                    .as(call)
                    .isEqualTo(404);
        }
    }

    @Test
    void aDoubledLeaseStaysWithinTheLongestTtl() {
        client.register("ORDERS/day", "'leaseInfo': {'durationInSecs': 86400}");
        client.register("ORDERS/longer", "'leaseInfo': {'durationInSecs': 86401}");
        assertThat(api.stored("orders/day").ttlMillis()).isEqualTo(86_400_000);
        assertThat(api.stored("orders/longer").ttlMillis()).isEqualTo(InstanceSpec.NO_TTL);
        assertThat(client.get("/apps").findValues("durationInSecs")).containsExactly("86400", "86401");
    }

    @Test
    void aLaggingNodeDoesNotRejectAValidHeartbeat() {
        client.register("ORDERS/a", "");
        InstanceSpec registered = api.stored("orders/a");
        Runnable catchUp = () -> api.apply(Fixtures.register(registered));
        api.apply(Fixtures.deregister("orders/a", 0));
        client.register("ORDERS/a", "'lastDirtyTimestamp': 50");

        api.node.beforeBarrier = catchUp;
        assertThat(client.status("PUT", "/apps/ORDERS/a?lastDirtyTimestamp=100"))
                .isEqualTo(200);
        api.apply(Fixtures.deregister("orders/a", 0));
        assertThat(client.status("PUT", "/apps/ORDERS/a")).isEqualTo(200);
    }

    @Test
    void withoutAQuorumWritesGet503AndReadsSucceed() {
        client.register("ORDERS/a", "");
        api.node.barrier = failedFuture(new NoQuorumException("alone"));
        api.node.log.failWith(new IndeterminateOutcomeException("alone"));
        for (String id : List.of("a", "unknown")) {
            assertThat(client.send("PUT", "/apps/ORDERS/" + id, ""))
                    .returns(503, Response::status)
                    .returns("", Response::body);
        }
        assertThat(client.status("DELETE", "/apps/ORDERS/a")).isEqualTo(503);
        assertThat(client.get("/apps/delta").hash()).isEqualTo("UP_1_");
    }

    @Test
    void ignoresARegistrationWithAnOlderTimestamp() {
        client.register("ORDERS/a", "");
        client.register("ORDERS/a", "'lastDirtyTimestamp': 99, 'hostName': 'old'");
        assertThat(client.get("/apps").findValues("hostName")).containsExactly("h1");
        client.register("ORDERS/a", "'lastDirtyTimestamp': 101, 'hostName': '::1'");
        assertThat(api.stored("orders/a").endpoints().get(0).uri()).isEqualTo("http://[::1]:8080");
    }

    @Test
    void anOverrideSurvivesRegistrationsAndEndsWithACancellation() {
        client.register("ORDERS/a", "");
        client.status("PUT", "/apps/ORDERS/a/status?value=OUT_OF_SERVICE");
        client.register("ORDERS/a", "'status': 'STARTING'");
        assertThat(api.listedStatus("ORDERS/a")).isEqualTo("STARTING OUT_OF_SERVICE");
        client.register("ORDERS/a", "");
        assertThat(api.listedStatus("ORDERS/a")).isEqualTo("OUT_OF_SERVICE OUT_OF_SERVICE");
        assertThat(api.stored("orders/a").status()).isEqualTo(DeclaredInstanceStatus.OUT_OF_SERVICE);
        client.status("DELETE", "/apps/ORDERS/a");
        client.register("ORDERS/a", "");
        // ignored, as in Eureka: only an override sets this status
        client.register("ORDERS/a", "'status': 'OUT_OF_SERVICE'");
        assertThat(api.listedStatus("ORDERS/a")).isEqualTo("UP UNKNOWN");
    }

    @Test
    void aClearedOverrideMakesTheClientRegisterAgain() {
        client.register("ORDERS/a", "");
        client.status("PUT", "/apps/ORDERS/a/status?value=down");
        client.status("DELETE", "/apps/ORDERS/a/status");
        assertThat(client.get("/apps").hash()).isEqualTo("UNKNOWN_1_");
        assertThat(client.status("PUT", "/apps/ORDERS/a")).isEqualTo(404);
        client.register("ORDERS/a", "");
        assertThat(api.listedStatus("ORDERS/a")).isEqualTo("UP UNKNOWN");
    }

    @Test
    void retriesAWriteAfterAConflict() {
        api.register(spec("orders/a"));
        EurekaInstanceStore stored = new EurekaInstanceStore(
                api.node.useCases, AuthFixtures.anonymous(Duration.ofMinutes(1)), Fixtures.key("orders/a"));
        stored.readAndWrite(found -> {
                    api.apply(Fixtures.updateMetadata("orders/a", 0, "quicker", "1"));
                    return stored.addMetadata(found.orElseThrow().instance(), Map.of("slower", "2"));
                })
                .join();
        assertThat(api.stored("orders/a").metadata()).containsOnlyKeys("quicker", "slower");
    }

    @Test
    void metadataInAQueryMayContainAnyText() throws Exception {
        client.register("ORDERS/a", "");
        int port = URI.create(api.origin()).getPort();
        for (String base : List.of("/eureka", "/v2")) {
            for (Map.Entry<String, String> value : UnescapedQueries.VALUES.entrySet()) {
                String target = base + "/apps/ORDERS/a/metadata?k=" + value.getKey() + "&whole-query=1";

                assertThat(UnescapedQueries.put(port, target)).as(target).contains("200");
                assertThat(api.stored("orders/a").metadata())
                        .isEqualTo(Map.of("k", value.getValue(), "whole-query", "1"));
            }
        }
    }

    @Test
    void metadataAreMerged() {
        client.register("ORDERS/a", "'metadata': {'k': 'v'}");
        assertThat(client.status("PUT", "/apps/ORDERS/a/metadata?a=1&b=2&zone=z"))
                .isEqualTo(200);
        assertThat(api.stored("orders/a").metadata()).containsOnlyKeys("k", "a", "b", "zone");
        assertThat(api.stored("orders/a").zone()).isEqualTo("z");
    }

    @Test
    void anInstanceOfAnotherProtocolCanBeChangedAndRemovedButNotRenewed() {
        api.register(spec("Billing/b"));
        client.status("PUT", "/apps/BILLING/b/status?value=OUT_OF_SERVICE");
        assertThat(api.find("Billing/b").orElseThrow().override()).isNotNull();
        client.status("DELETE", "/apps/BILLING/b/status");
        assertThat(api.listedStatus("BILLING/b")).isEqualTo("UP UNKNOWN");
        client.status("PUT", "/apps/BILLING/b/metadata?k=v");
        assertThat(api.stored("Billing/b").metadata()).containsEntry("k", "v");
        assertThat(client.status("PUT", "/apps/BILLING/b")).isEqualTo(404);
        client.status("DELETE", "/apps/BILLING/b");
        assertThat(api.find("Billing/b")).isEmpty();
    }

    @Test
    void theRegisterPermissionCoversTheLifecycleButNotOperatorOverrides() {
        api.apply(AuthFixtures.grant("orders", AuthFixtures.rule(AccessVerb.REGISTER, "orders")));
        api.apply(new SetClosed(true));
        EurekaTestClient owner = client.withPassword(AuthFixtures.token("orders"));
        owner.register("ORDERS/a", "");
        for (String path : List.of("", "/metadata?k=v", "/status?value=OUT_OF_SERVICE")) {
            assertThat(owner.status("PUT", "/apps/ORDERS/a" + path)).isEqualTo(200);
        }
        assertThat(owner.status("DELETE", "/apps/ORDERS/a/status")).isEqualTo(200);
        api.apply(Fixtures.override("orders/a", DeclaredInstanceStatus.DOWN));
        assertThat(owner.status("PUT", "/apps/ORDERS/a/status?value=UP")).isEqualTo(403);
        assertThat(owner.status("DELETE", "/apps/ORDERS/a")).isEqualTo(200);

        assertThat(owner.status("PUT", "/apps/BILLING/b")).isEqualTo(403);
        assertThat(client.with("authorization", "Basic !").status("PUT", "/apps/ORDERS/a"))
                .isEqualTo(401);
        assertThat(client.send("PUT", "/apps/ORDERS/a", "").headers())
                .containsEntry("www-authenticate", List.of("Basic realm=\"registry\""));
    }

    @Test
    void aVipRequiresTheRegisterPermissionForItsName() {
        api.apply(AuthFixtures.grant(
                "alpha",
                AuthFixtures.rule(AccessVerb.REGISTER, "alpha-*"),
                AuthFixtures.rule(AccessVerb.REGISTER, "shop")));
        api.apply(new SetClosed(true));
        EurekaTestClient alpha = client.withPassword(AuthFixtures.token("alpha"));
        alpha.register("ALPHA-X/a", "'vipAddress': 'ALPHA-X, alpha-y,', 'secureVipAddress': 'Shop:443'");
        long revision = api.revision();

        for (String field : List.of("vipAddress", "secureVipAddress")) {
            for (String vip : List.of("payments", "PAYMENTS", "alpha-x, payments", "payments:80", "paymentſ")) {
                JsonNode instance = EurekaTestClient.instance("ALPHA-X/a", "'%s': '%s'".formatted(field, vip));
                Response response = alpha.send("POST", "/apps/ALPHA-X", instance.toString());
                assertThat(response.status()).as(vip).isEqualTo(403);
                assertThat(response.body()).contains("REGISTER on default/payments");
                String batch =
                        "{\"replicationList\": [{\"action\": \"Register\", \"instanceInfo\": " + instance + "}]}";
                assertThat(alpha.send("POST", "/peerreplication/batch", batch).status())
                        .isEqualTo(403);
            }
        }
        assertThat(api.revision()).isEqualTo(revision);
    }

    @Test
    void dropsADefaultVipThatIsNotPermitted() {
        client.register("ORDERS/open", "'vipAddress': 'h1:8080'");
        api.apply(AuthFixtures.grant(
                "orders",
                AuthFixtures.rule(AccessVerb.REGISTER, "orders"),
                AuthFixtures.rule(AccessVerb.DISCOVER, "*")));
        api.apply(new SetClosed(true));
        EurekaTestClient owner = client.withPassword(AuthFixtures.token("orders"));

        owner.register("ORDERS/closed", "'vipAddress': 'h1:8080'");

        assertThat(owner.get("/apps").findValues("instanceId")).containsExactly("closed", "open");
        assertThat(owner.get("/vips/h1:8080").findValues("instanceId")).containsExactly("open");
    }

    @Test
    void ignoresAnUnknownPasswordWithoutAccessControl() {
        client.withPassword("secret").register("ORDERS/a", "");
    }

    @Test
    void removingAnAbsentOverrideKeepsTheReportedStatus() {
        client.register("ORDERS/a", "'status': 'DOWN'");

        assertThat(client.status("DELETE", "/apps/ORDERS/a/status?value=UP")).isEqualTo(200);

        assertThat(api.listedStatus("ORDERS/a")).isEqualTo("DOWN UNKNOWN");
    }

    @Test
    void anErrorHasTheFullPathOfANestedField() {
        Map.of(
                        "'port': {'$': 'http'}",
                        "port.$",
                        "'securePort': {'$': 1, '@enabled': 'yes'}",
                        "securePort.@enabled",
                        "'leaseInfo': {'durationInSecs': '90s'}",
                        "leaseInfo.durationInSecs",
                        "'dataCenterInfo': {'name': 'Amazon', 'metadata': {'a': [[]]}}",
                        "dataCenterInfo.metadata.a",
                        "'metadata': {'a': {}}",
                        "metadata.a",
                        "'metadata': {'a': 'HALF'}",
                        "metadata.a",
                        "'homePageUrl': 'HALF'",
                        "homePageUrl",
                        "'instanceId': '" + "ä".repeat(50) + "'",
                        "instanceId")
                .forEach((fields, name) -> {
                    String body = EurekaTestClient.instance("ORDERS/a", fields).toString();
                    assertError(client.send("POST", "/apps/ORDERS", body.replace("HALF", "\\ud800")), name + ": ");
                });
    }

    @Test
    void anErrorInTheMetadataOfAnotherProtocolsInstanceUsesEurekasNames() {
        api.register(EurekaApiFixture.spec("orders/a"));
        assertError(
                client.send("PUT", "/apps/ORDERS/a/metadata?a%20b=c", ""),
                "metadata: \"a b\" (expected: keys of 1..128");
        assertError(client.send("PUT", "/apps/ORDERS/a/metadata?a=" + "b".repeat(8_200), ""), "metadata: \"bbb");
    }

    private static void assertError(Response response, String prefix) {
        assertThat(response.status()).as(response.body()).isEqualTo(400);
        assertThat(response.body())
                .startsWith("{\"error\":\"" + prefix.replace("\"", "\\\""))
                .contains("(expected: ");
    }

    @Test
    void rejectsInvalidRequestsAndNamesTheField() {
        for (String invalid : List.of(
                "'hostName': null",
                "'ipAddr': ' '",
                "'app': null",
                "'app': 'OTHER'",
                "'dataCenterInfo': null",
                "'dataCenterInfo': {'name': 'Moon'}",
                "'port': 'x'",
                "'port': 70000",
                "'port': {'$': null, '@enabled': true}",
                "'port': {'number': 80}",
                "'securePort': {'$': -443, '@enabled': true}",
                "'instanceId': 'a\\u0001b'",
                "'metadata': {'a': '" + "x".repeat(ProtocolSpecificData.MAX_DOCUMENT_BYTES) + "'}",
                "'countryId': 1e30",
                "'metadata': []",
                "'vipAddress': {}",
                "'lastDirtyTimestamp': 'now'")) {
            Response response = client.send(
                    "POST",
                    "/apps/ORDERS",
                    EurekaTestClient.instance("ORDERS/a", invalid).toString());
            assertThat(response.status()).as(invalid).isEqualTo(400);
            assertThat(response.body()).startsWith("{\"error\":\"" + invalid.split("'", 3)[1]);
        }
        String huge = EurekaTestClient.instance(
                        "ORDERS/a", "'sid': '" + "x".repeat(ProtocolSpecificData.MAX_DOCUMENT_BYTES) + "'")
                .toString();
        for (String body : List.of("", "null", "[]", "{", "<instance>", huge)) {
            assertThat(client.send("POST", "/apps/ORDERS", body).status()).isEqualTo(400);
            assertThat(client.send("POST", "/peerreplication/batch", body).status())
                    .isEqualTo(400);
        }
        for (String path : List.of("a?lastDirtyTimestamp=x", "a/status", "a/status?value=WARN", "%20")) {
            assertThat(client.status("PUT", "/apps/ORDERS/" + path)).as(path).isEqualTo(400);
        }
        assertThat(api.revision()).isZero();
    }
}
