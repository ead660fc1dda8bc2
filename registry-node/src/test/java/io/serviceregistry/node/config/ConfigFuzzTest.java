package io.serviceregistry.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.testkit.ParserFuzzer;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that any input is either parsed or rejected with a {@link ConfigException}. */
class ConfigFuzzTest {
    private static final String FILE = """
            cluster:
              id: test
              members:
                - {id: n1, grpc: "a:7401", peer: "[::1]:7701", raft: '10.0.0.1:7601'}
            node:
              id: n1 # this one
              data-dir: /nowhere/n1
            raft: {snapshot-interval: 1h30m, snapshot-size: 64MiB, snapshot-entries: 100_000}
            dns: {port: 053, domain: [a, "b,c"]}
            tls: {mode: required, cert: n1.pem, key: n1.key, ca: ca.pem}
            """;

    @Test
    void configurationFiles() {
        ParserFuzzer.text(getClass(), FILE, ConfigException.class, text -> NodeConfigLoader.parse(text, Map.of()));
    }

    @Test
    void escapesAndTagsOfYaml() {
        ParserFuzzer.text(
                getClass(),
                "a: [\"\\U0001F600\\u00e4\\x41\", !!binary YQ==, !!int 0x1F, !!float 1_0.5e3, 1:30]\n",
                ConfigException.class,
                YamlDocument::parse);
    }

    @Test
    void serverUrls() {
        ParserFuzzer.text(
                getClass(),
                "https://user:p%40ss+%@[::1]:8761/eureka/",
                ConfigException.class,
                text -> ServerUrl.parse("url", text));
    }

    /** A regular expression that restarts at each of the repeated characters would take quadratic time. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void parsesALongUrlInLinearTime() {
        assertThat(ServerUrl.parse("url", "http://a" + "/".repeat(1 << 20) + "b//")
                        .path())
                .endsWith("/b");
        assertThatThrownBy(() -> ServerUrl.parse("url", "http://" + "@[".repeat(1 << 19)))
                .isInstanceOf(ConfigException.class);
    }

    @Test
    void membersInAVariable() {
        ParserFuzzer.text(
                getClass(),
                "n1=a:1,a:2,a:3;n2=[::1]:1,[::1]:2,[::1]:3,b_2:4",
                ConfigException.class,
                MemberListParser::fromVariable);
    }
}
