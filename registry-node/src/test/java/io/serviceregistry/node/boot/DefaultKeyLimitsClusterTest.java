package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.Shared;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the key-value store with default limits, through the Consul and REST APIs of three nodes. */
class DefaultKeyLimitsClusterTest {
    private final ClusterHttpClient http;

    DefaultKeyLimitsClusterTest(@Shared SharedCluster cluster) {
        http = new ClusterHttpClient(cluster.nodes());
    }

    @Test
    void aWriterOfTenMebibytesIsNeverRejectedAndLocksKeepWorking() throws Exception {
        String session = session();
        for (int i = 0; i < 20; i++) {
            String node = "n" + (1 + i % 3);
            assertThat(put(node, "limits/large", "v".repeat(512 << 10))).isTrue();
            assertThat(put(node, "limits/lock" + i + "?acquire=" + session, "")).isTrue();
        }
    }

    @Test
    void aTransactionLocks128LongKeysThatCanBeListedInPages() throws Exception {
        String session = session();
        String body = IntStream.range(100, 228)
                .mapToObj(i -> "{'KV':{'Verb':'lock','Key':'long/%s%s','Session':'%s'}}"
                        .formatted("k".repeat(1_016), i, session))
                .collect(Collectors.joining(",", "[", "]"))
                .replace('\'', '"');

        assertThat(http.ok("PUT", "n2", "/v1/txn", body).get("Results")).hasSize(128);

        String list = "/v1/namespaces/default/keys?prefix=long/&page_size=100";
        String token = http.ok("GET", "n3", list, "").get("next_page_token").asText();
        assertThat(http.ok("GET", "n3", list + "&page_token=" + token, "").get("entries"))
                .hasSize(28);
    }

    @Test
    void aConsulLockSurvivesANativeWriteUntilItIsReleased() throws Exception {
        String holder = session();
        String other = session();
        assertThat(put("n1", "limits/leader?acquire=" + holder, "")).isTrue();
        assertThat(put("n2", "limits/leader", "edited")).isTrue();

        http.ok("PUT", "n3", "/v1/namespaces/default/keys/value", "{\"key\": \"limits/leader\"}");

        assertThat(put("n1", "limits/leader?acquire=" + other, "")).isFalse();
        assertThat(put("n2", "limits/leader?release=" + holder, "")).isTrue();
        assertThat(put("n3", "limits/leader?acquire=" + other, "")).isTrue();
    }

    private String session() throws Exception {
        return http.ok("PUT", "n1", "/v1/session/create", "{}").get("ID").asText();
    }

    private boolean put(String node, String key, String value) throws Exception {
        return http.ok("PUT", node, "/v1/kv/" + key, value).asBoolean();
    }
}
