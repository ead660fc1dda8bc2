package io.serviceregistry.cli.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.chaos.application.ApplicationPlan;
import io.serviceregistry.cli.compose.ContainerFault;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ChaosApplicationOptionsTest {
    @ParameterizedTest
    @CsvSource({
        "--max-failed=1, needs --probe",
        "--scope=zone, needs --services",
        "--probe=curl -f x, use --probe-command",
        "--probe=ftp://127.0.0.1, expected: a URL",
        "--probe=me:secret@127.0.0.1, no credentials",
        "--probe-command=true|--max-failed=0.05, such as 2.5%",
        "--probe-command=true|--max-slow=101%, --max-slow",
        "--probe-command=true|--probe-rate=0, --probe-rate",
        "--report=missing/chaos.html, existing directory"
    })
    void aMistakeIsNamedBeforeTheRun(String arguments, String message) {
        assertThatThrownBy(() -> parse(arguments.split("\\|")).toPlan(List.of()))
                .hasMessageContaining(message);
    }

    @Test
    void withoutOptionsOnlyTheRegistryIsTested() {
        ApplicationPlan plan = parse().toPlan(List.of());
        assertThat(plan.observed()).isFalse();
        assertThat(plan.defaultKinds())
                .map(ContainerFault::optionName)
                .containsExactly("kill", "pause", "disconnect", "loss");
        assertThat(parse().asArguments()).isEmpty();
    }

    @Test
    void theGivenOptionsAreRepeated() {
        ChaosApplicationOptions options = parse("--service", "a, b", "-n", "shop");
        assertThat(options.toPlan(List.of()).services()).containsExactly("a", "b");
        assertThat(options.asArguments()).isEqualTo(" --services 'a, b' --namespace shop");
    }

    private static ChaosApplicationOptions parse(String... arguments) {
        ChaosApplicationOptions options = new ChaosApplicationOptions();
        new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
        return options;
    }
}
