package io.serviceregistry.cli.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.checks.Target;
import io.serviceregistry.cli.agent.definition.CheckDefinition;
import io.serviceregistry.cli.agent.definition.Definitions;
import io.serviceregistry.cli.agent.definition.Question;
import io.serviceregistry.client.InstanceSpec;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerLabelsTest {
    @Test
    void theCheckGoesToTheContainerWhateverEndpointItNames() {
        assertThat(read("registry.endpoint", "http://public.example:8080")
                        .instances()
                        .values())
                .singleElement()
                .satisfies(web -> {
                    assertThat(web.spec())
                            .isEqualTo(InstanceSpec.of("web", "0123456789ab", "http://public.example:8080"));
                    assertThat(web.checks())
                            .extracting(CheckDefinition::question)
                            .containsExactly(new Question.Tcp(new Target("127.0.0.1", 80, false, false)));
                });
    }

    @ParameterizedTest
    @CsvSource({
        "check.command, true",
        "check.COMMAND, true",
        "check.http, http://other.example/",
        "check.tcp, other.example:22",
        "check.endpoint, http://other.example",
        "scheme, http://other.example/",
        "port, 80@other.example",
        "network, absent",
        "checks, any"
    })
    void aLabelRunsNoCommandAndAimsAtNobodyElse(String label, String value) {
        Definitions read = read("registry." + label, value);

        assertThat(read.instances()).isEmpty();
        assertThat(read.mistakes())
                .singleElement()
                .asString()
                .startsWith("container shop-web-1: ")
                .contains(label);
    }

    private static Definitions read(String label, String value) {
        return ContainerLabels.read(ManualDocker.listOf(80, Map.of("registry.service", "web", label, value)));
    }
}
