package io.serviceregistry.node.protocol.eureka;

import static io.serviceregistry.node.protocol.eureka.EurekaApiFixture.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.management.ThreadMXBean;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.eureka.EurekaTestClient.Response;
import io.serviceregistry.node.protocol.eureka.model.EurekaVipIndex;
import io.serviceregistry.node.protocol.eureka.model.EurekaXmlNames;
import io.serviceregistry.node.protocol.http.DeflatedChunk;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import io.serviceregistry.node.testkit.SeededProperty;
import java.io.StringReader;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/** Tests the read endpoints of the Eureka API. */
class EurekaFetchHandlerTest {
    @AutoClose
    private final EurekaApiFixture api = new EurekaApiFixture();

    private final EurekaTestClient client = api.client;

    @Test
    void servesEveryBasePathAndIgnoresExtraSlashes() {
        client.register("ORDERS/a", "");
        for (String path : List.of(
                "/eureka//apps/",
                "/eureka/v2/apps?regions=us",
                "/v2/apps/delta/",
                "/eureka//apps/orders/",
                "/v2//apps//ORDERS/a",
                "/eureka/instances/a")) {
            assertThat(new EurekaTestClient(api.origin()).get(path).findValues("instanceId"))
                    .as(path)
                    .containsExactly("a");
        }
        assertThat(client.get("/apps").headers()).containsKeys("content-encoding", "x-registry-age-millis");
        assertThat(client.with("accept-encoding", "br, gzip;q=0").get("/apps").headers())
                .doesNotContainKey("content-encoding");
        assertThat(client.with("accept", "*/*").get("/instances/a").body()).startsWith("<instance>");
    }

    @Test
    void aNodeThatHasNotCaughtUpReturns503() {
        api.node.readiness.notReady(Optional.of("starting"));
        assertThatThrownBy(api.routes.prepareFullList()::join).hasCauseInstanceOf(NotServingException.class);
        assertThat(client.get("/apps").status()).isEqualTo(503);
    }

    @Test
    void aVipQueryReturnsMatchingInstancesAndTheirHash() {
        client.register("ORDERS/a", "'vipAddress': 'orders, shop', 'secureVipAddress': 'safe'");
        client.register("ORDERS/b", "'vipAddress': 'shopping'");
        api.register(spec("shop/c"));
        assertThat(client.get("/vips/shop").findValues("instanceId")).containsExactly("a", "c");
        assertThat(client.get("/svips/safe").hash()).isEqualTo("UP_1_");
        client.register("ORDERS/b", "'vipAddress': 'new'");
        assertThat(client.get("/vips/new").findValues("instanceId")).containsExactly("b");
        assertThat(client.get("/vips/SHOP").body()).contains("\"application\":[]");
    }

    @Test
    void anApplicationOrVipDoesNotWaitForTheFullList() {
        client.register("ORDERS/a", "'vipAddress': 'shop'");
        IntStream.range(0, 200).forEach(i -> api.register(spec("other/" + i)));
        EurekaTestClient plain = client.with("accept-encoding", "identity");
        CompletableFuture<Void> listBuilt = new CompletableFuture<>();
        api.listThread.execute(listBuilt::join);
        try (MemoryReservation lists = ResponseMemoryFixtures.fillLarge(api.node.responseMemory)) {
            for (String path : List.of("/apps/ORDERS", "/apps/ORDERS/a", "/vips/shop")) {
                assertThat(plain.get(path).findValues("instanceId")).as(path).containsExactly("a");
            }
        } finally {
            listBuilt.complete(null);
        }
    }

    @Test
    void theFirstFetchOfAPreparedListEncodesOnlyLaterChanges() {
        // In one log entry, because the fixture checks the whole state after each entry.
        api.node.log.change(registry -> registry.applyTogether(IntStream.range(0, 3_000)
                .mapToObj(i ->
                        Fixtures.register(spec("service-" + i / 100 + '/' + i).build()))
                .toArray(Command[]::new)));
        long start = bytesAllocatedByListThread();
        api.routes.prepareFullList().join();
        long prepared = bytesAllocatedByListThread();
        api.register(spec("service-7/later"));

        assertThat(client.get("/apps").findValues("instanceId")).hasSize(3_001).contains("later");
        assertThat(bytesAllocatedByListThread() - prepared).isLessThan((prepared - start) / 4);
    }

    @Test
    void aPreparedListDoesNotShowACallerMoreServices() {
        api.register(spec("orders/a"));
        api.register(spec("secret/b"));
        api.apply(AuthFixtures.grant("app", AuthFixtures.rule(AccessVerb.DISCOVER, "orders")));
        api.apply(new SetClosed(true));

        api.routes.prepareFullList().join();

        EurekaTestClient app = client.with("authorization", "Bearer " + AuthFixtures.token("app"));
        assertThat(app.get("/apps").findValues("instanceId")).containsExactly("a");
    }

    private long bytesAllocatedByListThread() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return CompletableFuture.supplyAsync(threads::getCurrentThreadAllocatedBytes, api.listThread)
                .join();
    }

    @Test
    void aVipQueryReadsOnlyTheApplicationsThatMayHaveTheVip() {
        EurekaVipApplications index =
                new EurekaVipApplications(api.node.useCases.discovery().catalog(), "default", Runnable::run);
        client.register("ORDERS/a", "'vipAddress': 'shop'");
        client.register("BILLING/a", "'vipAddress': 'billing'");
        assertThat(index.find("shop", api.view().from()).join().orElseThrow()).containsExactly("ORDERS", "SHOP");

        String many = IntStream.rangeClosed(0, EurekaVipApplications.MAX_INDEXED_VIPS)
                .mapToObj(i -> "v" + i)
                .collect(Collectors.joining(","));
        client.register("MANY/a", "'vipAddress': '" + many + "'");
        assertThat(client.get("/vips/v3").findValues("app")).containsExactly("MANY");
        client.status("DELETE", "/apps/MANY/a");

        var before = api.view().from();
        client.register("ORDERS/a", "'vipAddress': 'moved'");
        assertThat(index.find("shop", api.view().from()).join().orElseThrow()).containsExactly("SHOP");
        assertThat(index.find("shop", before).join())
                .as("an older view, in which ORDERS has the VIP")
                .isEmpty();
    }

    @Test
    void aStrictXmlParserReadsAnyMetadataOfAnyProtocol() throws Exception {
        SortedMap<String, String> metadata = new TreeMap<>(Map.of("long", "<&>".repeat(500)));
        Stream.of(
                        "git:commit",
                        "aws:autoscaling:groupName",
                        "xml:lang",
                        "xmlns:a",
                        "xmlns",
                        ":",
                        "a/b",
                        "-1",
                        "@a",
                        "$")
                .forEach(key -> metadata.put(key, "]]>\r\n😀"));
        api.register(spec("billing/a").metadata(metadata));
        client.register("ORDERS/b", "'metadata': {'k:v': '\\u0000\\uffff', 'a b': '', '名': '1'}");
        DocumentBuilderFactory parsers = DocumentBuilderFactory.newDefaultNSInstance();
        parsers.setAttribute("jdk.xml.totalEntitySizeLimit", "100");

        String xml = client.with("accept", "application/xml").get("/apps").body();
        NodeList lists = parsers.newDocumentBuilder()
                .parse(new InputSource(new StringReader(xml)))
                .getElementsByTagName("metadata");

        Map<String, String> read = new HashMap<>();
        for (Node entry = lists.item(0).getFirstChild(); entry != null; entry = entry.getNextSibling()) {
            read.put(EurekaXmlNames.unescape(entry.getLocalName()), entry.getTextContent());
        }
        assertThat(read).isEqualTo(metadata);
        assertThat(lists.item(1).getChildNodes().getLength()).isEqualTo(3);
    }

    @Test
    void listsInstancesOfOtherProtocolsWithTheirAddresses() {
        api.register(spec("billing/a")
                .endpoints(List.of(new Endpoint("", "https://b_1")))
                .zone("z")
                .tags(List.of("x", "y"))
                .weight(50));
        api.register(spec("Billing/b").status(DeclaredInstanceStatus.DRAINING));
        api.register(spec("billing/nowhere").endpoints(List.of()));
        api.register(InstanceSpec.builder(InstanceKey.of("other", "billing", "c"))
                .endpoints(api.stored("billing/a").endpoints()));
        Response response = client.get("/apps");
        assertThat(response.hash()).isEqualTo("OUT_OF_SERVICE_1_UP_1_");
        assertThat(response.json().at("/applications/application")).hasSize(1);
        assertThat(response.findValues("hostName")).containsExactly("b_1", "10.0.0.8");
        assertThat(response.findValues("weight")).containsExactly("1", "2");
        assertThat(response.body())
                .contains("\"securePort\":{\"$\":443,\"@enabled\":\"true\"}", "\"tags\":\"x,y\"", "\"zone\":\"z\"");
    }

    @Test
    void derivesTheActuatorUrlsOfInstancesOfOtherProtocols() {
        api.register(spec("billing/a")
                .endpoints(List.of(
                        new Endpoint("", "http://a:80"), new Endpoint("management", "https://[::1]:9/admin/"))));
        api.register(spec("billing/b").endpoints(List.of(new Endpoint("", "http://b:81"))));

        Response response = client.get("/apps");

        assertThat(response.findValues("homePageUrl")).containsExactly("http://a:80/", "http://b:81/");
        assertThat(response.findValues("healthCheckUrl"))
                .containsExactly("https://[::1]:9/admin/health", "http://b:81/actuator/health");
        assertThat(response.findValues("management.port")).containsExactly("9");
        assertThat(ConsulInstance.of(api.find("billing/a").orElseThrow()).meta())
                .containsEntry("management-context-path", "/admin/");
    }

    @Test
    void aClientThatFollowsDeltasHasTheFullListAndItsHash() {
        Map<String, JsonNode> known = new HashMap<>();
        SeededProperty.check(EurekaFetchHandlerTest.class, 2, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            for (int round = 0; round < 8; round++) {
                for (int i = 0; i < 40; i++) {
                    String path = List.of("a", "A", "b", "c", "_d").get(random.nextInt(5)) + '/' + random.nextInt(50);
                    api.apply(
                            switch (random.nextInt(5)) {
                                case 0 -> Fixtures.deregister(path, 0);
                                case 1 ->
                                    Fixtures.updateStatus(path, 0, DeclaredInstanceStatus.values()[random.nextInt(5)]);
                                default ->
                                    Fixtures.register(spec(path)
                                            .weight(random.nextInt(80) == 0 ? 5 * random.nextInt(1, 11) : 100)
                                            .build());
                            });
                }
                Response delta = client.get("/apps/delta");
                known.putAll(byName(delta));
                known.values()
                        .removeIf(
                                instance -> instance.path("actionType").asText().equals("DELETED"));
                Map<String, Integer> counts = new TreeMap<>();
                known.values()
                        .forEach(
                                instance -> counts.merge(instance.path("status").asText(), 1, Integer::sum));

                assertThat(known).isEqualTo(byName(client.get("/apps")));
                assertThat(delta.hash())
                        .isEqualTo(counts.toString().substring(1).replaceAll("\\W+", "_"));
                api.advance(EurekaQuery.DELTA_RETENTION_MILLIS + 1);
            }
        });
    }

    @Test
    void aChangeStaysInTheDeltaForThreeMinutesAlsoWithoutAHistory() {
        client.register("ORDERS/a", "");
        api.advance(180_000);
        assertThat(client.get("/apps/delta").findValues("instanceId")).containsExactly("a");
        api.advance(10_000);
        assertThat(client.get("/apps/delta").findValues("instanceId")).isEmpty();
        assertThat(client.get("/apps/delta").hash()).isEqualTo("UP_1_");
    }

    @Test
    void preservedInstancesAreDownWhileAnotherIsAlive() {
        api.node.log.change(registry -> {
            registry.registerMany("orders", 6, 30_000, 30_000);
            registry.advance(30_000);
            registry.expireAll();
        });
        api.advance(EurekaQuery.DELTA_RETENTION_MILLIS + 1);
        api.register(spec("orders/y"));
        List<String> paths = List.of("/apps", "/apps/delta", "/apps/orders", "/vips/orders", "/instances/i-0");
        paths.forEach(path ->
                assertThat(client.get(path).findValues("status")).as(path).startsWith("DOWN"));
        assertThat(client.get("/apps/delta").hash()).isEqualTo("DOWN_6_UP_1_");

        api.apply(Fixtures.deregister("orders/y", 0));
        paths.forEach(path ->
                assertThat(client.get(path).findValues("status")).as(path).containsOnly("UP"));
        assertThat(client.get("/apps/delta").findValues("instanceId")).contains("i-0");
    }

    @Test
    void aLookupOfOneInstanceIgnoresALiveInstanceWithItsIdInAnotherApplication() {
        api.node.log.change(registry -> {
            registry.registerMany("orders", 6, 30_000, 30_000);
            registry.advance(30_000);
            registry.expireAll();
        });
        api.register(spec("payments/i-0"));
        api.register(spec("payments/other"));

        for (String path : List.of("/apps/ORDERS/i-0", "/instances/i-0")) {
            assertThat(client.get(path).findValues("app")).as(path).containsExactly("ORDERS");
            assertThat(client.get(path).findValues("status")).as(path).containsExactly("UP");
        }
        assertThat(client.get("/apps/PAYMENTS/i-0").findValues("app")).containsExactly("PAYMENTS");
        assertThat(client.get("/apps/ORDERS/other").status()).isEqualTo(404);
    }

    @Test
    void aVipQueryOffersPreservedInstancesUnlessALiveOneHasThatVip() {
        api.node.log.change(registry -> {
            registry.registerMany("orders", 6, 30_000, 30_000);
            registry.advance(30_000);
            registry.expireAll();
        });

        client.register("ORDERS/canary", "'vipAddress': 'canary'");
        assertThat(client.get("/vips/orders").hash()).isEqualTo("UP_6_");

        client.status("DELETE", "/apps/ORDERS/canary");
        client.register("SUCCESSOR/a", "'vipAddress': 'orders'");
        assertThat(client.get("/vips/orders").hash()).isEqualTo("DOWN_6_UP_1_");
    }

    @Test
    void cachedResponsesRespectEachCallersPermissions() {
        List.of("ORDERS/a", "BILLING/b", "BILLING/gone").forEach(path -> client.register(path, "'vipAddress': 'v'"));
        client.status("DELETE", "/apps/BILLING/gone");
        api.apply(AuthFixtures.grant("all", AuthFixtures.rule(AccessVerb.DISCOVER, "*")));
        api.apply(AuthFixtures.grant("some", AuthFixtures.rule(AccessVerb.DISCOVER, "ord*")));
        api.apply(new SetClosed(true));
        EurekaTestClient some = client.withPassword(AuthFixtures.token("some"));
        for (String path : List.of("/apps", "/apps/delta", "/vips/v", "/apps/BILLING", "/instances/b")) {
            assertThat(client.withPassword(AuthFixtures.token("all")).get(path).body())
                    .contains("BILLING");
            assertThat(some.get(path).body()).doesNotContain("BILLING");
            assertThat(client.get(path).status()).isEqualTo(401);
        }
        assertThat(some.get("/apps/delta").hash()).isEqualTo("UP_1_");
    }

    @Test
    void aFetchThatWaitsTooLongForMemoryGets503() {
        IntStream.range(0, 200).forEach(i -> api.register(spec("orders/" + i)));
        EurekaTestClient plain = client.with("accept-encoding", "identity");
        MemoryReservation others = ResponseMemoryFixtures.fillLarge(api.node.responseMemory);
        var late = CompletableFuture.supplyAsync(() -> plain.get("/apps"));
        await().untilAsserted(
                        () -> assertThat(api.node.responseMemory.waiting()).isOne());

        api.node.clock.jump(ResponseMemoryPool.MAX_WAIT);
        api.node.responseMemory.tick();

        assertThat(late.join().status()).isEqualTo(503);
        others.close();
        assertThat(plain.get("/apps").findValues("instanceId")).hasSize(200);
    }

    @Test
    void aChangeReencodesOneChunk() {
        IntStream.range(0, 600).forEach(i -> api.register(spec("orders/" + i)));
        EurekaListEncoder encoder = new EurekaListEncoder(1 << 20);
        List<DeflatedChunk> before = encodeAll(encoder);
        api.apply(Fixtures.updateStatus("orders/300", 0, DeclaredInstanceStatus.DOWN));
        assertThat(encodeAll(encoder))
                .hasSizeGreaterThan(4)
                .filteredOn(part -> !before.contains(part))
                .as("prefix, chunk and suffix")
                .hasSize(3);
    }

    @Test
    void theFullListOfManyApplicationsFollowsEachChange() {
        IntStream.range(0, 400).forEach(i -> api.register(spec("app" + i % 200 + '/' + i)));
        assertThat(client.get("/apps").findValues("instanceId")).hasSize(400);

        api.apply(Fixtures.deregister("app0/0", 0));
        api.apply(Fixtures.deregister("app0/200", 0));
        api.register(spec("a/nowhere").endpoints(List.of()));
        api.register(spec("APP150/other"));
        api.apply(Fixtures.override("app99/99", DeclaredInstanceStatus.OUT_OF_SERVICE));

        Response list = client.get("/apps");
        assertThat(list.hash()).isEqualTo("OUT_OF_SERVICE_1_UP_398_");
        assertThat(list.json().at("/applications/application")).hasSize(199);
        assertThat(byName(list)).hasSize(399).containsKey("APP150/other");
        assertThat(byName(list).get("APP99/99").path("status").asText()).isEqualTo("OUT_OF_SERVICE");
    }

    @Test
    void aChangeRecomputesOnlyItsApplicationsSummary() {
        IntStream.range(0, 10).forEach(i -> api.register(spec("app" + i % 200 + '/' + i)));
        EurekaApplicationSummaries summaries = new EurekaApplicationSummaries(1 << 20);
        List<EurekaApplicationSummaries.Summary> before = summaries(summaries);

        api.apply(Fixtures.updateStatus("app7/7", 0, DeclaredInstanceStatus.DOWN));

        assertThat(summaries(summaries))
                .filteredOn(summary -> !before.contains(summary))
                .hasSize(1);
    }

    private List<DeflatedChunk> encodeAll(EurekaListEncoder encoder) {
        EurekaQuery all = new EurekaQuery(EurekaQuery.Kind.ALL, "", "");
        EurekaRegionView from = EurekaRegionView.local(api.view());
        return encoder.encode(
                all.kind(),
                all.evaluate(
                        from, EurekaApplication.all(from), new EurekaVipIndex(0), new EurekaApplicationSummaries(0)),
                EurekaResponseFormat.JSON);
    }

    private List<EurekaApplicationSummaries.Summary> summaries(EurekaApplicationSummaries summaries) {
        return EurekaApplication.all(EurekaRegionView.local(api.view())).stream()
                .map(app -> summaries.of(app, 0))
                .toList();
    }

    private static Map<String, JsonNode> byName(Response response) {
        return response.json().findParents("instanceId").stream()
                .collect(Collectors.toMap(
                        each -> each.path("app").asText()
                                + '/'
                                + each.path("instanceId").asText(),
                        each -> each));
    }
}
