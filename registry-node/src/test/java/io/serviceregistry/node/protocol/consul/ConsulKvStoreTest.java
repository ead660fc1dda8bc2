package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.protocol.http.AwkwardKeys;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the KV, transaction and event endpoints with {@code kv.enabled}. The expected responses were compared with Consul 1.7.3. */
class ConsulKvStoreTest {
    private final ConsulApiFixture agent = new ConsulApiFixture(Optional.empty(), true);

    ConsulKvStoreTest() throws Exception {}

    @AfterEach
    void close() throws Exception {
        agent.close();
    }

    @Test
    void keysAreWrittenListedAndDeleted() {
        expect("""
                GET kv/a                                   -> 404
                GET kv/?keys                               -> 200 []
                GET kv/?recurse                            -> 404
                PUT kv/d/                                  -> 200 true
                PUT kv/d/x?flags=16210313421097356768 v    -> 200 true
                PUT kv/d/y/z v                             -> 200 true
                PUT kv//d//y/%C3%A9%20 w                   -> 200 true
                GET kv/d/                                  -> 200 [{'LockIndex':0,'Key':'d/','Flags':0,'Value':null}]
                GET kv/d/x?recurse&stale                   -> 200 [{'LockIndex':0,'Key':'d/x','Flags':16210313421097356768,'Value':'dg=='}]
                GET kv/d/x?raw                             -> 200 v
                GET kv/d/?keys&separator=/                 -> 200 ['d/','d/x','d/y/']
                GET kv/d%2Fy?keys                          -> 200 ['d/y/z','d/y/é ']
                PUT kv/d/x?cas=0 other                     -> 200 false
                PUT kv/new?cas=7 other                     -> 200 false
                DELETE kv/d/x?cas=0                        -> 200 false
                DELETE kv/d/x?cas=18446744073709551615     -> 200 false
                DELETE kv/new?cas=7                        -> 200 true
                DELETE kv/d/y?recurse                      -> 200 true
                GET kv/?keys                               -> 200 ['d/','d/x']
                """);
        long index = agent.index("kv/d/x");
        assertThat(agent.send("PUT kv/d/x?cas=" + index + " next")).isEqualTo("200 true");
        assertThat(agent.send("DELETE kv/d/x?cas=" + index)).isEqualTo("200 false");
        assertThat(agent.send("DELETE kv/d/x?cas=" + agent.index("kv/d/x"))).isEqualTo("200 true");
    }

    @Test
    void readsEveryKeyThatAnotherApiCanStore() throws Exception {
        for (String key : AwkwardKeys.ALL) {
            store(key);
            assertThat(agent.findValues("Key", "kv/" + AwkwardKeys.encode(key))).containsExactly(key);
        }
        // As in Consul, a path cannot name these keys.
        for (String key : List.of("/a", "a//b")) {
            store(key);
            assertThat(agent.send("PUT txn [{'KV':{'Verb':'get','Key':'" + key + "'}}]"))
                    .startsWith("200")
                    .contains(key);
        }
    }

    private void store(String key) throws Exception {
        String quoted = ConsulApiFixture.JSON.writeValueAsString(key);
        assertThat(agent.send("PUT txn [{'KV':{'Verb':'set','Key':" + quoted + "}}]"))
                .startsWith("200");
    }

    @Test
    void invalidRequestsAreRejectedWithTheirCause() {
        Map.ofEntries(
                        Map.entry("PUT kv/ x", "400 Missing key name"),
                        Map.entry("DELETE kv/", "400 Missing key name"),
                        Map.entry("PUT kv/a?cas=0&acquire=x", "400 Conflicting flags"),
                        Map.entry("DELETE kv/a?cas=1&recurse", "400 Conflicting flags"),
                        Map.entry("PUT kv/a?flags=18446744073709551616", "400 Invalid ?flags"),
                        Map.entry("PUT kv/a%FF", "400 Invalid key"),
                        Map.entry("PUT kv/a%FE", "400 Invalid key"),
                        Map.entry("PUT kv/" + "k".repeat(1_025), "400 key"),
                        Map.entry("PUT kv/a " + "v".repeat(129 << 10), "413 Value exceeds 131072 byte limit"),
                        Map.entry(
                                "PUT txn [{'KV':{'Verb':'set','Key':'a','Value':'plain'}}]",
                                "400 Failed to parse body"),
                        Map.entry("PUT txn [{'KV':{'Verb':'delete-tree','Prefix':'a'}}]", "400 The field 'Prefix'"),
                        Map.entry("PUT txn [{'Node':{'Verb':'set'}}]", "400 Only the KV operations"),
                        Map.entry(
                                "PUT txn [" + "{},".repeat(128) + "{}]",
                                "413 Transaction contains too many operations"),
                        Map.entry("PUT event/fire/a?tag=x", "500 Cannot provide tag filter"),
                        Map.entry("PUT event/fire/a?node=(", "400 Invalid node filter"),
                        Map.entry("PUT event/fire/a " + "v".repeat(512), "500 user event exceeds"))
                .forEach((request, error) -> assertThat(agent.send(request)).startsWith(error));
        expect("GET kv/?keys -> 200 []");
    }

    @Test
    void aWriteOverTheRateLimitGets429() {
        agent.node.log.failWith(new NotProposedException(NotProposedException.Reason.KEY_WRITE_RATE_LIMIT));
        assertThat(agent.send("PUT kv/a v")).startsWith("429 key writes exceed kv.max-writes-per-second");
    }

    @Test
    void onlyAWriteThatWasNotAppliedMayGoToAnotherNode() {
        Map.<RuntimeException, Boolean>of(
                        new NotProposedException(NotProposedException.Reason.NO_LEADER), true,
                        new NotProposedException(NotProposedException.Reason.STOPPING), true,
                        new IndeterminateOutcomeException("the leader did not respond"), false)
                .forEach((failure, marked) -> {
                    agent.node.log.failWith(failure);
                    HttpResponse<String> response =
                            agent.sendAsync("PUT kv/a v").join();
                    assertThat(response.statusCode()).isEqualTo(500);
                    assertThat(response.headers().map().containsKey("X-Registry-Not-Serving"))
                            .as("%s", failure)
                            .isEqualTo(marked);
                });
    }

    @Test
    void onlyAChangeOfItsKeysWakesABlockingQuery() {
        expect("PUT kv/app/a 1 -> 200 true");
        long index = agent.index("kv/app/?recurse");
        var prefix = agent.sendAsync("GET kv/app/?recurse&index=" + index);
        var missing = agent.sendAsync("GET kv/app/b?index=" + agent.index("kv/app/b"));
        awaitWaiting(2);

        expect("""
                PUT kv/app/a 1     -> 200 true
                PUT kv/apple 1     -> 200 true
                DELETE kv/apple    -> 200 true
                """);
        assertThat(agent.node.log.waiters().size()).isEqualTo(2);
        assertThat(agent.index("kv/app/?recurse&wait=1ms&index=" + index)).isEqualTo(index);

        expect("DELETE kv/app/a -> 200 true");
        assertThat(prefix.join().statusCode()).isEqualTo(404);
        assertThat(ConsulApiFixture.index(prefix.join())).isGreaterThan(index);
        expect("PUT kv/app/b 2 -> 200 true");
        assertThat(missing.join().body()).contains("Mg==");
        assertThat(agent.send("GET kv/app/b?raw&index=" + Long.MAX_VALUE))
                .as("the index of another cluster")
                .isEqualTo("200 2");
    }

    @Test
    void aClosedConnectionEndsItsWait() throws Exception {
        String request = "GET /v1/kv/a?index=" + agent.index("kv/a") + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                agent.http.request("/").build().uri().getPort())) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            awaitWaiting(1);
        }
        awaitWaiting(0);
    }

    @Test
    void aListBeyondTheResponseMemoryLimitIsRejected() {
        for (int key = 0; key < 13; key++) {
            expect("PUT kv/large/" + key + ' ' + "v".repeat(128 << 10) + " -> 200 true");
        }
        assertThat(agent.send("GET kv/large/?recurse")).startsWith("429 the response has more than");
        assertThat(agent.send("GET kv/large/1?recurse")).startsWith("200 ");
    }

    @Test
    void aTransactionReadsItsOwnWritesOrReportsEveryFailure() throws Exception {
        expect("""
                PUT txn [] -> 200 {'Results':[],'Errors':null,'Index':0,'LastContact':0,'KnownLeader':true,'ConsistencyLevel':''}
                PUT txn [{'KV':{'Verb':'cas','Key':'t/a','Value':'MQ=='}},{'KV':{'Verb':'get-tree','Key':'t/'}},{'KV':{'Verb':'delete-cas','Key':'no','Index':3}}] \
                -> 200 {'Results':[{'KV':{'LockIndex':0,'Key':'t/a','Flags':0,'Value':null}},{'KV':{'LockIndex':0,'Key':'t/a','Flags':0,'Value':'MQ=='}}],'Errors':null}
                PUT txn [{'KV':{'Verb':'set','Key':'t/b'}},{'KV':{'Verb':'cas','Key':'t/a'}},{'KV':{'Verb':'get','Key':'no'}}] \
                -> 409 {'Results':null,'Errors':[{'OpIndex':1,'What':'failed to set key \\'t/a\\', index is stale'},{'OpIndex':2,'What':'key \\'no\\' doesn't exist'}]}
                GET kv/?keys -> 200 ['t/a']
                """);
    }

    @Test
    void aTransactionIsEvaluatedAgainIfAKeyThatItReadChanges() throws Exception {
        for (String verb : List.of("get", "get-tree")) {
            expect("PUT kv/a old -> 200 true");
            AtomicBoolean raced = new AtomicBoolean();
            agent.node.onAdmission = kind -> {
                if (kind == ApiRequestKind.WRITE_KEYS && !raced.getAndSet(true)) {
                    agent.node.applyAsOperator(
                            new KeyTransaction("default", List.of(KeyOperation.of(KeyOperation.Type.PUT, "a", 0))));
                }
            };
            HttpResponse<String> response = agent.sendAsync("PUT txn [{'KV':{'Verb':'" + verb
                            + "','Key':'a'}},{'KV':{'Verb':'set','Key':'" + verb + "'}}]")
                    .join();
            JsonNode results = ConsulApiFixture.JSON.readTree(response.body()).path("Results");
            assertThat(results.at("/0/KV/Value").isNull()).as(response.body()).isTrue();
            assertThat(results.at("/1/KV/ModifyIndex").asLong()).isEqualTo(agent.index("kv/" + verb));
        }
    }

    @Test
    void eventsWakeTheQueriesThatListThem() throws Exception {
        agent.register("'Name':'web','Tags':['blue']");
        var waiting = agent.sendAsync("GET event/list?name=deploy&index=" + agent.index("event/list"));
        awaitWaiting(1);
        for (String other :
                List.of("restart", "deploy?node=%5Edb", "deploy?service=db", "deploy?service=web&tag=green")) {
            assertThat(agent.send("PUT event/fire/" + other)).startsWith("200 ");
        }
        assertThat(agent.send("PUT event/fire/deploy?node=%5E127&service=w.b&tag=blue v2"))
                .startsWith("200 ");

        JsonNode events = ConsulApiFixture.JSON.readTree(waiting.join().body());
        assertThat(events.findValuesAsText("Payload")).containsExactly("djI=");
        UUID id = UUID.fromString(events.at("/0/ID").asText());
        assertThat(ConsulApiFixture.index(waiting.join()))
                .isEqualTo(id.getMostSignificantBits() ^ id.getLeastSignificantBits());
        expect("GET kv/?keys -> 200 []");
    }

    @Test
    void onlyTheNewestEventsAreStored() throws Exception {
        for (int event = 0; event < 258; event++) {
            assertThat(agent.send("PUT event/fire/" + event)).startsWith("200 ");
        }
        assertThat(agent.findValues("Name", "event/list"))
                .hasSize(256)
                .startsWith("2")
                .endsWith("257");
        assertThat(agent.node.log.views().current().image().keys().entries()).hasSize(256);
    }

    @Test
    void permissionsApplyByKeyPrefix() {
        expect("""
                PUT kv/app/a 1    -> 200 true
                PUT kv/secret 2   -> 200 true
                GET kv/?keys      -> 200 ['app/a','secret']
                """);
        agent.node.applyAsOperator(
                AuthFixtures.grant(
                        "app",
                        new AccessRule(List.of(AccessVerb.KV_READ), "default", "app/*"),
                        new AccessRule(List.of(AccessVerb.KV_WRITE), "default", "secret")),
                new SetClosed(true));
        String[] token = {"X-Consul-Token", AuthFixtures.token("app")};
        assertThat(agent.send("GET kv/?keys", token)).isEqualTo("200 ['app/a']");
        assertThat(agent.send(
                        "PUT txn [{'KV':{'Verb':'get-tree','Key':'app/'}},{'KV':{'Verb':'set','Key':'secret'}}]",
                        token))
                .startsWith("200 ");
        for (String request : List.of(
                "GET kv/secret",
                "PUT kv/app/a",
                "DELETE kv/secret?recurse",
                "PUT txn [{'KV':{'Verb':'get','Key':'secret'}},{'KV':{'Verb':'delete','Key':'secret'}}]",
                "PUT txn [{'KV':{'Verb':'cas','Key':'other','Index':1}}]",
                "PUT event/fire/a",
                "GET event/list",
                "PUT session/create",
                "GET session/list",
                "GET session/info/a",
                "GET session/node/a",
                "PUT session/renew/a",
                "PUT session/destroy/a")) {
            assertThat(agent.send(request, token)).as(request).startsWith("403 Permission denied");
        }
        for (String request : List.of("GET kv/?keys", "PUT txn []")) {
            assertThat(agent.send(request)).as(request).startsWith("403 Permission denied");
        }
    }

    /** Sends each request before an arrow, and compares its response, without the indexes of entries, with the text after the arrow. */
    private void expect(String exchanges) {
        exchanges
                .lines()
                .map(line -> line.split(" +-> ", 2))
                .forEach(exchange -> assertThat(agent.send(exchange[0])
                                .replaceAll(",'(Create|Modify)Index':\\d+", "")
                                .strip())
                        .as(exchange[0])
                        .isEqualTo(exchange[1]));
    }

    private void awaitWaiting(int queries) {
        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(agent.node.log.waiters().size()).isEqualTo(queries));
    }
}
