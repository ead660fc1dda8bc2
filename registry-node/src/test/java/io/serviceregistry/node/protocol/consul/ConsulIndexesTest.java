package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.common.QualifiedName;
import java.math.BigInteger;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the indexes of a cluster with the highest bootstrap id. The key {@code old} precedes that id, as a restored key does. */
class ConsulIndexesTest {
    private static final long BOOTSTRAP_ID = (1L << 52) - 1;
    private static final Pattern INDEX = Pattern.compile("Index\":(\\d+)");
    private static final List<String> BLOCKING = List.of(
            "catalog/services?",
            "health/service/web?",
            "health/state/any?",
            "kv/new?",
            "kv/old?",
            "kv/absent?",
            "kv/?recurse&",
            "session/list?",
            "event/list?");

    @AutoClose
    private final ConsulApiFixture agent = new ConsulApiFixture();

    private final long earlierIndex;

    ConsulIndexesTest() throws Exception {
        assertThat(agent.send("PUT kv/old 1")).isEqualTo("200 true");
        earlierIndex = modifyIndex("old");
        agent.node.applyAsOperator(new FoundCluster(BOOTSTRAP_ID));
        agent.register("'Name':'web','Check':{'TTL':'1h'}");
        for (String write : List.of("kv/new 1", "session/create", "event/fire/deploy")) {
            assertThat(agent.send("PUT " + write)).startsWith("200");
        }
    }

    @Test
    void everyIndexHasAtMost14Digits() {
        for (String path : BLOCKING) {
            assertShort(agent.sendAsync("GET " + path).join());
        }
        assertShort(
                agent.sendAsync("PUT txn [{'KV':{'Verb':'get','Key':'new'}}]").join());
        assertShort(
                agent.sendAsync("PUT txn [{'KV':{'Verb':'set','Key':'new'}}]").join());
    }

    @Test
    void aQueryWithTheCurrentIndexBlocks() {
        for (String path : BLOCKING) {
            String query = "GET " + path + "wait=200ms&index=" + agent.index(path);
            long start = System.nanoTime();
            assertThat(ConsulApiFixture.index(agent.sendAsync(query).join())).isEqualTo(agent.index(path));
            assertThat(Duration.ofNanos(System.nanoTime() - start)).as(path).isGreaterThan(Duration.ofMillis(190));
        }
    }

    /** The indexes are those of an earlier cluster, of a later one, and of a node that shows revisions as indexes. */
    @ParameterizedTest
    @ValueSource(longs = {17_991_054_438_914L, 50_000_000_000_000L, BOOTSTRAP_ID + 2})
    void aQueryWithAForeignIndexReturnsAtOnce(long index) {
        for (String path : BLOCKING) {
            for (String mode : List.of("", "stale&")) {
                assertThat(agent.sendAsync("GET " + path + mode + "wait=10m&index=" + index))
                        .as(path + mode)
                        .succeedsWithin(Duration.ofMinutes(1));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PUT kv/%s?cas=%d 2",
                "DELETE kv/%s?cas=%d",
                "PUT txn [{'KV':{'Verb':'cas','Key':'%s','Index':%d}}]"
            })
    void aCheckAndSetSucceedsOnlyWithTheCurrentIndex(String write) throws Exception {
        long restored = modifyIndex("old");
        assertThat(succeeds(write, "old", earlierIndex)).isFalse();
        assertThat(succeeds(write, "new", restored)).isFalse();
        for (String key : List.of("old", "new")) {
            long index = modifyIndex(key);
            long revision = revision(key);
            assertThat(succeeds(write, key, index + 1)).isFalse();
            assertThat(succeeds(write, key, index)).isTrue();
            assertThat(agent.send("PUT kv/" + key)).isEqualTo("200 true");
            assertThat(succeeds(write, key, index)).isFalse();
            assertThat(succeeds(write, key, revision)).isFalse();
            assertThat(succeeds(write, key, revision(key))).isTrue();
        }
    }

    private boolean succeeds(String write, String key, long index) {
        String response = agent.send(write.formatted(key, index));
        assertThat(response).matches("(200|409) .*");
        return response.startsWith("200") && !response.equals("200 false");
    }

    private long modifyIndex(String key) throws Exception {
        return agent.get("kv/" + key).at("/0/ModifyIndex").asLong();
    }

    private long revision(String key) {
        return agent.node.log.views().current().keys().keyRevision(new QualifiedName("default", key));
    }

    private static void assertShort(HttpResponse<String> response) {
        String header = response.headers().firstValue("X-Consul-Index").orElse("0");
        assertThat(INDEX.matcher("Index\":" + header + response.body())
                        .results()
                        .map(found -> new BigInteger(found.group(1))))
                .as(response.uri().toString())
                .isNotEmpty()
                .allMatch(index -> index.compareTo(BigInteger.TEN.pow(14)) < 0);
    }
}
