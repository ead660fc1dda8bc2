package io.serviceregistry.cli.definition;

import io.serviceregistry.node.testkit.ParserFuzzer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Verifies that any definition file is either parsed or rejected with a {@code DefinitionException}. No check is run. */
class DefinitionReaderFuzzTest {
    private static final String YAML = """
            services:
              - service: web
                endpoints: ["http://[::1]:8080", admin=https://web_1:8443]
                tags: [blue]
                metadata: {version: 1.10, note: "\\U0001F600\\u00e4\\x41", raw: !!binary YQ==, n: !!int 0x1F}
                weight: 100
                ttl: 1m30s
                remove-after: never
                checks:
                  - {http: "/ready?a=1", endpoint: admin, headers: {Host: a}, statuses: [200], interval: 100ms, failures: 1}
                  - tcp:
                  - {grpc: shop.Cart, timeout: 2s}
                  - command: |2
                        true
                  - alias: {service: cache}
                  - {ttl: 30s, initial: passing}
            """;
    private static final String JSON = """
            {"services": [{"service": "web", "id": "w\\u0031", "endpoint": "http://a:1", "weight": 10, "zone": null,
            "metadata": {"a": 1.5e3}, "check": {"tcp": "a:2", "skip_verify": true}}]}""";

    @Test
    void yaml() {
        ParserFuzzer.text(
                getClass(),
                YAML,
                DefinitionException.class,
                text -> DefinitionReader.ofFile(Path.of("web.yaml"), text, "default", new DefinitionLinter()));
    }

    @Test
    void json() {
        ParserFuzzer.text(
                getClass(),
                JSON,
                DefinitionException.class,
                text -> DefinitionReader.ofFile(Path.of("web.json"), text, "default", new DefinitionLinter()));
    }
}
