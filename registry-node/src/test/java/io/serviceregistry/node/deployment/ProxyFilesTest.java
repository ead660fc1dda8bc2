package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyFilesTest {
    /** Consul's longest wait, with its jitter. */
    private static final Duration LONGEST_BLOCKING_QUERY = Duration.ofSeconds(600 + 600 / 16 + 1);

    @ParameterizedTest
    @CsvSource({"haproxy.cfg, timeout server", "nginx.conf, proxy_read_timeout"})
    void theFirstTimeoutForResponsesOutlastsABlockingQuery(String file, String setting) {
        Matcher timeout = Pattern.compile(setting + " (\\d+[smh])")
                .matcher(DeploymentFiles.text("cluster-config/proxies/" + file));

        assertThat(timeout.find()).isTrue();
        assertThat(Duration.parse("PT" + timeout.group(1))).isGreaterThan(LONGEST_BLOCKING_QUERY);
    }
}
