package io.serviceregistry.node.eureka;

import static io.serviceregistry.node.eureka.TestedEureka.spec;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.Origin;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.eureka.EurekaClient.Answer;
import io.serviceregistry.node.http.LooseQueries;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.Gates;
import io.serviceregistry.node.testkit.LoggedRegistry;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the write endpoints of the Eureka API. */
class LifecycleTest {
    @AutoClose
    private final TestedEureka door = new TestedEureka();

    private final EurekaClient client = door.client;

    @Test
    void anInstanceIsTheSameForOtherDoors() {
        client.register(
                "ORDERS/a",
                "'securePort': {'$': '8443', '@enabled': true}, 'leaseInfo': {'durationInSecs': 10000},"
                        + " 'metadata': {'zone': 'eu-1a', 'weight': 3, 'tags': 'v2, blue', 'a b': 'kept aside'}");
        InstanceSpec stored = door.stored("orders/a");
        assertThat(stored.endpoints())
                .extracting(Endpoint::uri)
                .containsExactly("https://h1:8443", "http://h1:8080", "https://10.0.0.7:8443");
        assertThat(stored.metadata()).containsOnlyKeys("zone", "weight", "tags");
        assertThat(stored.tags()).containsExactly("blue", "v2");
        assertThat(stored.zone()).isEqualTo("eu-1a");
        assertThat(stored.weight()).isEqualTo(300);
        assertThat(stored.ttlMillis()).isEqualTo(20_000_000);

        door.apply(Fixtures.updateStatus("orders/a", 0, Status.DRAINING));
        door.apply(Fixtures.updateMetadata("orders/a", 0, "k", "v"));
        assertThat(door.shown("ORDERS/a")).isEqualTo("OUT_OF_SERVICE UNKNOWN");
        assertThat(client.get("/instances/a").json().at("/instance/metadata"))
                .isEqualTo(EurekaClient.parse("{'a b': 'kept aside', 'k': 'v', 'weight': '3'}"));
    }

    @Test
    void aPortMayHaveTheFieldNamesOfTheJavaClass() {
        client.register(
                "ORDERS/a", "'port': {'port': 80, 'enabled': false}, 'securePort': {'port': 443, 'enabled': true}");

        assertThat(door.stored("orders/a").endpoints())
                .extracting(Endpoint::uri)
                .containsExactly("https://h1:443", "https://10.0.0.7:443");
    }

    @Test
    void xmlIsReadInTheEncodingThatItDeclares() {
        String xml = """
                <?xml version="1.0" encoding="ISO-8859-1"?>
                <instance><instanceId>a</instanceId><hostName>h</hostName><app>ORDERS</app><ipAddr>10.0.0.7</ipAddr>
                <dataCenterInfo><name>MyOwn</name></dataCenterInfo><metadata><by>M\u00fcller</by></metadata></instance>""";

        assertThat(client.send("POST", "/apps/ORDERS", xml.getBytes(StandardCharsets.ISO_8859_1))
                        .status())
                .isEqualTo(204);
        assertThat(door.stored("orders/a").metadata()).containsEntry("by", "M\u00fcller");
    }

    @Test
    void theSlashInAnIdOfConsulNeedsNoEncoding() {
        for (String id : List.of("10.0.0.8/web", "host/status-page")) {
            door.register(spec("web/any").key(InstanceKey.of("default", "web", id)));
            String path = "/apps/WEB/" + id;

            assertThat(client.status("PUT", path + "/status?value=DOWN")).isEqualTo(200);
            assertThat(door.shown("WEB/" + id)).isEqualTo("DOWN DOWN");
            assertThat(client.status("DELETE", path + "/status")).isEqualTo(200);
            assertThat(client.status("PUT", path + "/metadata?k=v")).isEqualTo(200);
            assertThat(client.get("/instances/" + id).all("k")).containsExactly("v");
            assertThat(client.status("DELETE", path)).isEqualTo(200);
        }
    }

    @Test
    void idsAreDecodedOnceAndDefaultToTheMachine() {
        for (String id : List.of("test#1.[3.?]!", "h:o:80", "a/../b;c", "100%25", "a+b", "Jörg s laptop")) {
            client.register("ORDERS/" + id, "");
            String path = "/apps/orders/" + URLEncoder.encode(id, UTF_8).replace("+", "%20");
            assertThat(client.status("PUT", path)).as(id).isEqualTo(200);
            assertThat(client.get(path).all("instanceId")).containsExactly(id);
            assertThat(client.status("DELETE", path)).isEqualTo(200);
        }
        client.register("ORDERS/", "");
        client.register(
                "ORDERS/",
                "'dataCenterInfo': {'name': 'Amazon', 'metadata': {'instance-id': 'i-7', 'availability-zone': 'z'}}");
        assertThat(client.get("/apps").all("instanceId")).containsExactly("h1", "i-7");
        assertThat(client.get("/instances/i-7").all("@class")).containsExactly("com.netflix.appinfo.AmazonInfo");
        assertThat(door.stored("orders/i-7").zone()).isEqualTo("z");
    }

    @Test
    void heartbeatsKeepAnInstanceAndChangeNothing() {
        client.register("ORDERS/a", "");
        client.register("ORDERS/silent", "");
        long revision = door.revision();
        door.advance(20_000);
        assertThat(client.status("PUT", "/apps/ORDERS/a?status=DOWN&lastDirtyTimestamp=99"))
                .isEqualTo(200);
        assertThat(client.status("PUT", "/apps/ORDERS/silent?lastDirtyTimestamp=101"))
                .isEqualTo(404);
        assertThat(door.revision()).isEqualTo(revision);
        door.advance(179_000); // just under twice the default lease duration
        door.node.log.change(LoggedRegistry::expireAll);
        assertThat(client.get("/apps").all("instanceId")).containsExactly("a");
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
        assertThat(door.stored("orders/day").ttlMillis()).isEqualTo(86_400_000);
        assertThat(door.stored("orders/longer").ttlMillis()).isEqualTo(InstanceSpec.NO_TTL);
        assertThat(client.get("/apps").all("durationInSecs")).containsExactly("86400", "86401");
    }

    @Test
    void aNodeThatIsBehindRefusesNoHeartbeat() {
        client.register("ORDERS/a", "");
        InstanceSpec registered = door.stored("orders/a");
        Runnable catchUp = () -> door.apply(Fixtures.register(registered));
        door.apply(Fixtures.deregister("orders/a", 0));
        client.register("ORDERS/a", "'lastDirtyTimestamp': 50");

        door.node.beforeBarrier = catchUp;
        assertThat(client.status("PUT", "/apps/ORDERS/a?lastDirtyTimestamp=100"))
                .isEqualTo(200);
        door.apply(Fixtures.deregister("orders/a", 0));
        assertThat(client.status("PUT", "/apps/ORDERS/a")).isEqualTo(200);
    }

    @Test
    void withoutAMajorityWritesGoElsewhereAndReadsGoOn() {
        client.register("ORDERS/a", "");
        door.node.barrier = failedFuture(new NoQuorumException("alone"));
        door.node.log.failWith(new IndeterminateOutcomeException("alone"));
        for (String id : List.of("a", "unknown")) {
            assertThat(client.send("PUT", "/apps/ORDERS/" + id, ""))
                    .returns(503, Answer::status)
                    .returns("", Answer::body);
        }
        assertThat(client.status("DELETE", "/apps/ORDERS/a")).isEqualTo(503);
        assertThat(client.get("/apps/delta").hash()).isEqualTo("UP_1_");
    }

    @Test
    void anOlderRegistrationLeavesTheRecord() {
        client.register("ORDERS/a", "");
        client.register("ORDERS/a", "'lastDirtyTimestamp': 99, 'hostName': 'old'");
        assertThat(client.get("/apps").all("hostName")).containsExactly("h1");
        client.register("ORDERS/a", "'lastDirtyTimestamp': 101, 'hostName': '::1'");
        assertThat(door.stored("orders/a").endpoints().get(0).uri()).isEqualTo("http://[::1]:8080");
    }

    @Test
    void anOverrideOutlastsRegistrationsAndEndsWithACancel() {
        client.register("ORDERS/a", "");
        client.status("PUT", "/apps/ORDERS/a/status?value=OUT_OF_SERVICE");
        client.register("ORDERS/a", "'status': 'STARTING'");
        assertThat(door.shown("ORDERS/a")).isEqualTo("STARTING OUT_OF_SERVICE");
        client.register("ORDERS/a", "");
        assertThat(door.shown("ORDERS/a")).isEqualTo("OUT_OF_SERVICE OUT_OF_SERVICE");
        assertThat(door.stored("orders/a").status()).isEqualTo(Status.OUT_OF_SERVICE);
        client.status("DELETE", "/apps/ORDERS/a");
        client.register("ORDERS/a", "");
        // ignored, as in Eureka: only an override sets this status
        client.register("ORDERS/a", "'status': 'OUT_OF_SERVICE'");
        assertThat(door.shown("ORDERS/a")).isEqualTo("UP UNKNOWN");
    }

    @Test
    void aClearedOverrideMakesTheClientRegisterAgain() {
        client.register("ORDERS/a", "");
        client.status("PUT", "/apps/ORDERS/a/status?value=down");
        client.status("DELETE", "/apps/ORDERS/a/status");
        assertThat(client.get("/apps").hash()).isEqualTo("UNKNOWN_1_");
        assertThat(client.status("PUT", "/apps/ORDERS/a")).isEqualTo(404);
        client.register("ORDERS/a", "");
        assertThat(door.shown("ORDERS/a")).isEqualTo("UP UNKNOWN");
    }

    @Test
    void aWriteThatIsOvertakenIsDecidedAgain() {
        door.register(spec("orders/a"));
        StoredInstance stored = new StoredInstance(
                door.node.useCases, Gates.anonymous(Duration.ofMinutes(1)), Fixtures.key("orders/a"));
        stored.decide(found -> {
                    door.apply(Fixtures.updateMetadata("orders/a", 0, "quicker", "1"));
                    return stored.addMetadata(found.orElseThrow().instance(), Map.of("slower", "2"));
                })
                .join();
        assertThat(door.stored("orders/a").metadata()).containsOnlyKeys("quicker", "slower");
    }

    @Test
    void metadataInAQueryMayHoldAnyText() throws Exception {
        client.register("ORDERS/a", "");
        int port = URI.create(door.origin()).getPort();
        for (String base : List.of("/eureka", "/v2")) {
            for (Map.Entry<String, String> value : LooseQueries.VALUES.entrySet()) {
                String target = base + "/apps/ORDERS/a/metadata?k=" + value.getKey() + "&whole-query=1";

                assertThat(LooseQueries.put(port, target)).as(target).contains("200");
                assertThat(door.stored("orders/a").metadata())
                        .isEqualTo(Map.of("k", value.getValue(), "whole-query", "1"));
            }
        }
    }

    @Test
    void metadataAreMerged() {
        client.register("ORDERS/a", "'metadata': {'k': 'v'}");
        assertThat(client.status("PUT", "/apps/ORDERS/a/metadata?a=1&b=2&zone=z"))
                .isEqualTo(200);
        assertThat(door.stored("orders/a").metadata()).containsOnlyKeys("k", "a", "b", "zone");
        assertThat(door.stored("orders/a").zone()).isEqualTo("z");
    }

    @Test
    void anInstanceOfAnotherDoorIsChangedAndRemovedButNotRenewed() {
        door.register(spec("Billing/b"));
        client.status("PUT", "/apps/BILLING/b/status?value=OUT_OF_SERVICE");
        assertThat(door.find("Billing/b").orElseThrow().override()).isNotNull();
        client.status("DELETE", "/apps/BILLING/b/status");
        assertThat(door.shown("BILLING/b")).isEqualTo("UP UNKNOWN");
        client.status("PUT", "/apps/BILLING/b/metadata?k=v");
        assertThat(door.stored("Billing/b").metadata()).containsEntry("k", "v");
        assertThat(client.status("PUT", "/apps/BILLING/b")).isEqualTo(404);
        client.status("DELETE", "/apps/BILLING/b");
        assertThat(door.find("Billing/b")).isEmpty();
    }

    @Test
    void theRightToRegisterIsEnoughForAWholeLifeAndLiftsNoOperatorsOverride() {
        door.apply(Gates.grant("orders", Gates.rule(Verb.REGISTER, "orders")));
        door.apply(new SetClosed(true));
        EurekaClient owner = client.showing(Gates.token("orders"));
        owner.register("ORDERS/a", "");
        for (String path : List.of("", "/metadata?k=v", "/status?value=OUT_OF_SERVICE")) {
            assertThat(owner.status("PUT", "/apps/ORDERS/a" + path)).isEqualTo(200);
        }
        assertThat(owner.status("DELETE", "/apps/ORDERS/a/status")).isEqualTo(200);
        door.apply(Fixtures.override("orders/a", Status.DOWN));
        assertThat(owner.status("PUT", "/apps/ORDERS/a/status?value=UP")).isEqualTo(403);
        assertThat(owner.status("DELETE", "/apps/ORDERS/a")).isEqualTo(200);

        assertThat(owner.status("PUT", "/apps/BILLING/b")).isEqualTo(403);
        assertThat(client.with("authorization", "Basic !").status("PUT", "/apps/ORDERS/a"))
                .isEqualTo(401);
        assertThat(client.send("PUT", "/apps/ORDERS/a", "").headers())
                .containsEntry("www-authenticate", List.of("Basic realm=\"registry\""));
    }

    @Test
    void aVipNeedsThePermissionOfTheNameThatItAnswersFor() {
        door.apply(Gates.grant("alpha", Gates.rule(Verb.REGISTER, "alpha-*"), Gates.rule(Verb.REGISTER, "shop")));
        door.apply(new SetClosed(true));
        EurekaClient alpha = client.showing(Gates.token("alpha"));
        alpha.register("ALPHA-X/a", "'vipAddress': 'ALPHA-X, alpha-y,', 'secureVipAddress': 'Shop:443'");
        long revision = door.revision();

        for (String field : List.of("vipAddress", "secureVipAddress")) {
            for (String vip : List.of("payments", "PAYMENTS", "alpha-x, payments", "payments:80", "paymentſ")) {
                JsonNode instance = EurekaClient.instance("ALPHA-X/a", "'%s': '%s'".formatted(field, vip));
                Answer answer = alpha.send("POST", "/apps/ALPHA-X", instance.toString());
                assertThat(answer.status()).as(vip).isEqualTo(403);
                assertThat(answer.body()).contains("REGISTER on default/payments");
                String batch =
                        "{\"replicationList\": [{\"action\": \"Register\", \"instanceInfo\": " + instance + "}]}";
                assertThat(alpha.send("POST", "/peerreplication/batch", batch).status())
                        .isEqualTo(403);
            }
        }
        assertThat(door.revision()).isEqualTo(revision);
    }

    @Test
    void aDefaultVipThatIsNotPermittedIsLeftOut() {
        client.register("ORDERS/open", "'vipAddress': 'h1:8080'");
        door.apply(Gates.grant("orders", Gates.rule(Verb.REGISTER, "orders"), Gates.rule(Verb.DISCOVER, "*")));
        door.apply(new SetClosed(true));
        EurekaClient owner = client.showing(Gates.token("orders"));

        owner.register("ORDERS/closed", "'vipAddress': 'h1:8080'");

        assertThat(owner.get("/apps").all("instanceId")).containsExactly("closed", "open");
        assertThat(owner.get("/vips/h1:8080").all("instanceId")).containsExactly("open");
    }

    @Test
    void anOpenRegistryOverlooksThePasswordOfTheFormerServer() {
        client.showing("secret").register("ORDERS/a", "");
    }

    @Test
    void whatIsWrongIsRefusedByName() {
        for (String wrong : List.of(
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
                "'metadata': {'a': '" + "x".repeat(Origin.MAX_DOCUMENT_BYTES) + "'}",
                "'countryId': 1e30",
                "'metadata': []",
                "'vipAddress': {}",
                "'lastDirtyTimestamp': 'now'")) {
            Answer answer = client.send(
                    "POST",
                    "/apps/ORDERS",
                    EurekaClient.instance("ORDERS/a", wrong).toString());
            assertThat(answer.status()).as(wrong).isEqualTo(400);
            assertThat(answer.body()).startsWith("{\"error\":\"" + wrong.split("'", 3)[1]);
        }
        String huge = EurekaClient.instance("ORDERS/a", "'sid': '" + "x".repeat(Origin.MAX_DOCUMENT_BYTES) + "'")
                .toString();
        for (String body : List.of("", "null", "[]", "{", "<instance>", huge)) {
            assertThat(client.send("POST", "/apps/ORDERS", body).status()).isEqualTo(400);
            assertThat(client.send("POST", "/peerreplication/batch", body).status())
                    .isEqualTo(400);
        }
        for (String path : List.of("a?lastDirtyTimestamp=x", "a/status", "a/status?value=WARN", "%20")) {
            assertThat(client.status("PUT", "/apps/ORDERS/" + path)).as(path).isEqualTo(400);
        }
        assertThat(door.revision()).isZero();
    }
}
