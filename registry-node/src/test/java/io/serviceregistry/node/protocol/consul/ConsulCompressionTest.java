package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.protocol.http.GzipClient;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConsulCompressionTest {
    @Test
    void compressesTheCatalogButNotKeys() throws Exception {
        try (ConsulApiFixture agent = new ConsulApiFixture(Optional.empty(), true)) {
            for (int i = 0; i < 50; i++) {
                agent.register("'Name':'web','ID':'w" + i + "'");
            }
            assertThat(agent.send("PUT kv/a " + "secret".repeat(2_000))).isEqualTo("200 true");

            for (String path : List.of("health/service/web", "catalog/service/web", "kv/a", "kv/?recurse")) {
                GzipClient.Response response = GzipClient.send(agent.http.request("/v1/" + path));
                assertThat(response.compressed()).as(path).isEqualTo(!path.startsWith("kv"));
                assertThat(ConsulApiFixture.JSON.readTree(response.body())).isEqualTo(agent.get(path));
                assertThat(response.headers().firstValueAsLong("X-Consul-Index"))
                        .hasValue(agent.index(path));
            }
        }
    }
}
