package io.serviceregistry.bench.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class CompareCommandTest {
    @ParameterizedTest
    @CsvSource({
        "--launcher=/bin/sh --measure=CONSUL --consul=/missing, Consul is not installed at /missing",
        "--launcher=/bin/sh --measure=IDLE --etcd=/missing, There is no etcd at /missing",
        "--launcher=/missing, There is no launcher at /missing"
    })
    void aMissingProgramIsReportedBeforeAnythingStarts(String arguments, String message) {
        StringWriter errors = new StringWriter();

        int exitCode = new CommandLine(new CompareCommand())
                .setErr(new PrintWriter(errors))
                .execute(arguments.split(" "));

        assertThat(exitCode).isEqualTo(2);
        assertThat(errors.toString()).startsWith(message);
    }
}
