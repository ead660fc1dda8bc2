package io.serviceregistry.node.migration.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.protocol.http.HttpServerFixture;
import io.serviceregistry.node.testkit.NodeConfigs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EurekaPeerClientTest {
    @Test
    void limitsEachInstanceOfAListAndNotTheWholeList() throws Exception {
        String large = "{\"x\": [" + "0,".repeat(100_000) + "0]},";
        String list = "{\"instance\": [" + large + large + "{\"x\": [" + "0,".repeat(200_000) + "0]}]}";
        try (HttpServerFixture peer = HttpServerFixture.open(any ->
                server -> server.serviceUnder("/", (ctx, request) -> HttpResponse.of(MediaType.JSON, list)))) {
            EurekaPeerClient client = EurekaPeerClient.of(
                    NodeConfigs.with("eureka: {enabled: true, peers: ['http://127.0.0.1:" + peer.port() + "/eureka']}")
                            .eureka()
                            .peers()
                            .get(0));
            List<JsonNode> instances = new ArrayList<>();

            assertThatThrownBy(() -> client.fetch(instances::add))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("JSON tokens");
            assertThat(instances).hasSize(2);
        }
    }
}
