package io.serviceregistry.node.eureka;

import static io.serviceregistry.node.eureka.TestedEureka.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.connection.Reservation;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.eureka.EurekaClient.Answer;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.Gates;
import io.serviceregistry.node.testkit.ResponseBudgets;
import io.serviceregistry.node.testkit.Seeds;
import java.io.StringReader;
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
class FetchesTest {
    @AutoClose
    private final TestedEureka door = new TestedEureka();

    private final EurekaClient client = door.client;

    @Test
    void everyBasePathServesWithAnySlashes() {
        client.register("ORDERS/a", "");
        for (String path : List.of(
                "/eureka//apps/",
                "/eureka/v2/apps?regions=us",
                "/v2/apps/delta/",
                "/eureka//apps/orders/",
                "/v2//apps//ORDERS/a",
                "/eureka/instances/a")) {
            assertThat(new EurekaClient(door.origin()).get(path).all("instanceId"))
                    .as(path)
                    .containsExactly("a");
        }
        assertThat(client.get("/apps").headers()).containsKeys("content-encoding", "x-registry-age-millis");
        assertThat(client.with("accept-encoding", "br, gzip;q=0").get("/apps").headers())
                .doesNotContainKey("content-encoding");
        assertThat(client.with("accept", "*/*").get("/instances/a").body()).startsWith("<instance>");
    }

    @Test
    void aNodeThatHasNotCaughtUpGivesNoEmptyList() {
        door.node.readiness.notReady(Optional.of("starting"));
        assertThat(client.get("/apps").status()).isEqualTo(503);
    }

    @Test
    void vipsAreFoundInListsWithTheirOwnHash() {
        client.register("ORDERS/a", "'vipAddress': 'orders, shop', 'secureVipAddress': 'safe'");
        client.register("ORDERS/b", "'vipAddress': 'shopping'");
        door.register(spec("shop/c"));
        assertThat(client.get("/vips/shop").all("instanceId")).containsExactly("a", "c");
        assertThat(client.get("/svips/safe").hash()).isEqualTo("UP_1_");
        client.register("ORDERS/b", "'vipAddress': 'new'");
        assertThat(client.get("/vips/new").all("instanceId")).containsExactly("b");
        assertThat(client.get("/vips/SHOP").body()).contains("\"application\":[]");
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
        door.register(spec("billing/a").metadata(metadata));
        client.register("ORDERS/b", "'metadata': {'k:v': '\\u0000\\uffff', 'a b': '', '名': '1'}");
        DocumentBuilderFactory parsers = DocumentBuilderFactory.newDefaultNSInstance();
        parsers.setAttribute("jdk.xml.totalEntitySizeLimit", "100");

        String xml = client.with("accept", "application/xml").get("/apps").body();
        NodeList lists = parsers.newDocumentBuilder()
                .parse(new InputSource(new StringReader(xml)))
                .getElementsByTagName("metadata");

        Map<String, String> read = new HashMap<>();
        for (Node entry = lists.item(0).getFirstChild(); entry != null; entry = entry.getNextSibling()) {
            read.put(XmlNames.unescape(entry.getLocalName()), entry.getTextContent());
        }
        assertThat(read).isEqualTo(metadata);
        assertThat(lists.item(1).getChildNodes().getLength()).isEqualTo(3);
    }

    @Test
    void instancesOfOtherDoorsCanBeDialled() {
        door.register(spec("billing/a")
                .endpoints(List.of(new Endpoint("", "https://b_1")))
                .zone("z")
                .tags(List.of("x", "y"))
                .weight(50));
        door.register(spec("Billing/b").status(Status.DRAINING));
        door.register(spec("billing/nowhere").endpoints(List.of()));
        door.register(InstanceSpec.builder(InstanceKey.of("other", "billing", "c"))
                .endpoints(door.stored("billing/a").endpoints()));
        Answer answer = client.get("/apps");
        assertThat(answer.hash()).isEqualTo("OUT_OF_SERVICE_1_UP_1_");
        assertThat(answer.json().at("/applications/application")).hasSize(1);
        assertThat(answer.all("hostName")).containsExactly("b_1", "10.0.0.8");
        assertThat(answer.all("weight")).containsExactly("50", "100");
        assertThat(answer.body())
                .contains("\"securePort\":{\"$\":443,\"@enabled\":\"true\"}", "\"tags\":\"x,y\"", "\"zone\":\"z\"");
    }

    @Test
    void aClientThatFollowsDeltasHasTheFullListAndItsHash() {
        Map<String, JsonNode> known = new HashMap<>();
        Seeds.check(FetchesTest.class, 2, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            for (int round = 0; round < 8; round++) {
                for (int i = 0; i < 40; i++) {
                    String path = List.of("a", "A", "b", "c", "_d").get(random.nextInt(5)) + '/' + random.nextInt(50);
                    door.apply(
                            switch (random.nextInt(5)) {
                                case 0 -> Fixtures.deregister(path, 0);
                                case 1 -> Fixtures.updateStatus(path, 0, Status.values()[random.nextInt(5)]);
                                default ->
                                    Fixtures.register(spec(path)
                                            .weight(random.nextInt(80) == 0 ? 7 : 100)
                                            .build());
                            });
                }
                Answer delta = client.get("/apps/delta");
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
                door.advance(Question.DELTA_MILLIS + 1);
            }
        });
    }

    @Test
    void aChangeStaysInTheDeltaForThreeMinutesAlsoWithoutAHistory() {
        client.register("ORDERS/a", "");
        door.advance(180_000);
        assertThat(client.get("/apps/delta").all("instanceId")).containsExactly("a");
        door.advance(10_000);
        assertThat(client.get("/apps/delta").all("instanceId")).isEmpty();
        assertThat(client.get("/apps/delta").hash()).isEqualTo("UP_1_");
    }

    @Test
    void keptAnswersShowEachCallerWhatHeMaySee() {
        List.of("ORDERS/a", "BILLING/b", "BILLING/gone").forEach(path -> client.register(path, "'vipAddress': 'v'"));
        client.status("DELETE", "/apps/BILLING/gone");
        door.apply(Gates.grant("all", Gates.rule(Verb.DISCOVER, "*")));
        door.apply(Gates.grant("some", Gates.rule(Verb.DISCOVER, "ord*")));
        door.apply(new SetClosed(true));
        EurekaClient some = client.showing(Gates.token("some"));
        for (String path : List.of("/apps", "/apps/delta", "/vips/v", "/apps/BILLING", "/instances/b")) {
            assertThat(client.showing(Gates.token("all")).get(path).body()).contains("BILLING");
            assertThat(some.get(path).body()).doesNotContain("BILLING");
            assertThat(client.get(path).status()).isEqualTo(401);
        }
        assertThat(some.get("/apps/delta").hash()).isEqualTo("UP_1_");
    }

    @Test
    void aFetchThatWaitsTooLongForMemoryIsSentToAnotherNode() {
        IntStream.range(0, 200).forEach(i -> door.register(spec("orders/" + i)));
        EurekaClient plain = client.with("accept-encoding", "identity");
        Reservation others = ResponseBudgets.fillLarge(door.node.answers);
        var late = CompletableFuture.supplyAsync(() -> plain.get("/apps"));
        await().untilAsserted(() -> assertThat(door.node.answers.waiting()).isOne());

        door.node.clock.jump(ResponseBudget.MAX_WAIT);
        door.node.answers.tick();

        assertThat(late.join().status()).isEqualTo(503);
        others.close();
        assertThat(plain.get("/apps").all("instanceId")).hasSize(200);
    }

    @Test
    void aChangeEncodesOneRunAgain() {
        IntStream.range(0, 600).forEach(i -> door.register(spec("orders/" + i)));
        ListEncoder encoder = new ListEncoder(1 << 20);
        Question all = new Question(Question.Kind.ALL, "", "");
        List<Deflated> before =
                encoder.encode(all.kind(), all.find(door.local.view(), new Vips(0), new Summaries(0)), Format.JSON);
        door.apply(Fixtures.updateStatus("orders/300", 0, Status.DOWN));
        assertThat(encoder.encode(all.kind(), all.find(door.local.view(), new Vips(0), new Summaries(0)), Format.JSON))
                .hasSizeGreaterThan(4)
                .filteredOn(part -> !before.contains(part))
                .as("prefix, chunk and suffix")
                .hasSize(3);
    }

    @Test
    void theFullListOfManyApplicationsFollowsEachChange() {
        IntStream.range(0, 400).forEach(i -> door.register(spec("app" + i % 200 + '/' + i)));
        assertThat(client.get("/apps").all("instanceId")).hasSize(400);

        door.apply(Fixtures.deregister("app0/0", 0));
        door.apply(Fixtures.deregister("app0/200", 0));
        door.register(spec("a/nowhere").endpoints(List.of()));
        door.register(spec("APP150/other"));
        door.apply(Fixtures.override("app99/99", Status.OUT_OF_SERVICE));

        Answer list = client.get("/apps");
        assertThat(list.hash()).isEqualTo("OUT_OF_SERVICE_1_UP_398_");
        assertThat(list.json().at("/applications/application")).hasSize(199);
        assertThat(byName(list)).hasSize(399).containsKey("APP150/other");
        assertThat(byName(list).get("APP99/99").path("status").asText()).isEqualTo("OUT_OF_SERVICE");
    }

    @Test
    void aChangeSummarizesOnlyItsOwnApplicationAgain() {
        IntStream.range(0, 10).forEach(i -> door.register(spec("app" + i % 200 + '/' + i)));
        Summaries summaries = new Summaries(1 << 20);
        List<Summaries.Summary> before = summaries(summaries);

        door.apply(Fixtures.updateStatus("app7/7", 0, Status.DOWN));

        assertThat(summaries(summaries))
                .filteredOn(summary -> !before.contains(summary))
                .hasSize(1);
    }

    private List<Summaries.Summary> summaries(Summaries summaries) {
        return Application.all(door.local.view()).stream()
                .map(app -> summaries.of(app, 0))
                .toList();
    }

    private static Map<String, JsonNode> byName(Answer answer) {
        return answer.json().findParents("instanceId").stream()
                .collect(Collectors.toMap(
                        each -> each.path("app").asText()
                                + '/'
                                + each.path("instanceId").asText(),
                        each -> each));
    }
}
