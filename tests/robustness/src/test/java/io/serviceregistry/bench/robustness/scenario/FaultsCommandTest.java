package io.serviceregistry.bench.robustness.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class FaultsCommandTest {
    @ParameterizedTest
    @CsvSource({
        "--replicas -1, expected: 0 to 10",
        "--replicas 11, expected: 0 to 10",
        "--replicas 2 --scenario power, only supported by",
        "--replica-faults 2, needs --replicas",
        "--replicas 2 --replica-faults -1, must be 0 or more"
    })
    void rejectsReplicaOptionsThatItCannotApply(String arguments, String message) {
        StringWriter errors = new StringWriter();

        int exitCode = new CommandLine(new FaultsCommand())
                .setErr(new PrintWriter(errors, true))
                .execute(arguments.split(" "));

        assertThat(exitCode).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(errors.toString()).contains(message);
    }
}
