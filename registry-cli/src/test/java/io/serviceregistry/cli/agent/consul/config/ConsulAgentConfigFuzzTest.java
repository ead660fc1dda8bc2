package io.serviceregistry.cli.agent.consul.config;

import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.node.testkit.ParserFuzzer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Verifies that any Consul configuration file is either parsed or rejected with a {@code DefinitionException}. No check is run. */
class ConsulAgentConfigFuzzTest {
    @Test
    void hcl() {
        ParserFuzzer.text(
                getClass(),
                ConsulAgentConfigTest.HCL,
                DefinitionException.class,
                text -> ConsulAgentConfig.parse(Path.of("web.hcl"), text));
    }

    @Test
    void json() {
        ParserFuzzer.text(
                getClass(),
                ConsulAgentConfigTest.JSON,
                DefinitionException.class,
                text -> ConsulAgentConfig.parse(Path.of("web.json"), text));
    }
}
