package io.serviceregistry.cli.kubernetes.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.kubernetes.FakeKubeApiServer;
import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.cli.testkit.ManualClock;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KubeApiClientTest {
    private final ManualClock clock = new ManualClock();
    private final FakeKubeApiServer server = new FakeKubeApiServer();
    private final KubeApiClient api = new KubeApiClient(server.url(), null, null, Duration.ofMinutes(1), clock);

    KubeApiClientTest() throws IOException {}

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"429, 16, 16", "503, 86400, 60", "429, tomorrow, 0", "500, 16, 0"})
    void sendsNoWriteBeforeTheRequestedDelayHasPassed(int status, String retryAfter, int seconds) throws Exception {
        server.setRetryAfter(retryAfter);
        server.fail(new FakeKubeApiServer.Fault(uri -> true, status, "{}"));
        assertThatThrownBy(() -> create("first")).hasMessageContaining("responded with " + status);
        server.fail(null);

        assertThat(list().objects()).isEmpty();
        for (int second = 0; second < seconds; second++) {
            assertThatThrownBy(() -> create("second")).hasMessageContaining("responded with " + status);
            clock.sleep(Duration.ofSeconds(1));
        }

        assertThat(create("second")).isTrue();
        assertThat(server.requests()).hasSize(3);
    }

    @Test
    void sendsNoListBeforeTheDelayThatAWatchHasRequested() throws Exception {
        server.fail(new FakeKubeApiServer.Fault(
                uri -> uri.contains("watch"),
                200,
                "{'type':'ERROR','object':{'code':429,'details':{'retryAfterSeconds':8}}}"));
        assertThatThrownBy(() -> api.watch(KubeResource.SERVICES, "shop", "1", 1, new KubeApiClient.WatchHandler() {
                    @Override
                    public void opened() {}

                    @Override
                    public void event(String type, JsonNode object) {}
                }))
                .hasMessageContaining("responded with 429");
        assertThatThrownBy(this::list).hasMessageContaining("responded with 429");

        clock.sleep(Duration.ofSeconds(8));

        assertThat(list().objects()).isEmpty();
        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void limitsTheTokensOfEachObjectAndNotThoseOfAList() throws IOException {
        String start = "{'kind':'ServiceList','metadata':{'resourceVersion':'9'},'items':[";
        String item = "{'metadata':{'namespace':'shop','name':'a'},'x':[%s0]}";
        String large = item.formatted("0,".repeat(600_000));
        server.fail(new FakeKubeApiServer.Fault(uri -> true, 200, start + large + ',' + large + "]}"));
        assertThat(list().objects()).hasSize(2);

        server.fail(
                new FakeKubeApiServer.Fault(uri -> true, 200, start + item.formatted("{},".repeat(600_000)) + "]}"));
        assertThatThrownBy(this::list).hasMessageContaining("too many JSON tokens");
    }

    private boolean create(String name) throws IOException {
        return api.create(KubeResource.SERVICES, "shop", KubeFixtures.service(name));
    }

    private KubeApiClient.Listing list() throws IOException {
        return api.list(KubeResource.SERVICES, "shop", "", skipped -> {});
    }
}
