package io.serviceregistry.bench.benchmark.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class FleetCommandTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--clients 0 | --clients: 0",
                "--clients 65537 | --clients: 65537",
                "--replicas -1 | --replicas: -1",
                "--replicas 2 --fleets etcd | supports only --fleets grpc",
                "--threads 0 | --threads: 0",
                "--steady -1 | A duration is negative",
                "--phases leader,start | start can only be the first",
                "--etcd missing | There is no etcd",
                "--fleets grpc --checkout missing | There is no launcher"
            })
    void invalidOptionIsAUsageError(String arguments, String message) {
        assertThat(run(arguments, 2)).contains(message);
    }

    /** Runs the command, checks its exit code, and returns its output. */
    static String run(String arguments, int expectedExitCode) {
        StringWriter output = new StringWriter();
        System.setProperty("registry-bench.checkout", "..");
        try {
            int exitCode = new CommandLine(new FleetCommand())
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setOut(new PrintWriter(output))
                    .setErr(new PrintWriter(output))
                    .execute(arguments.split(" "));
            assertThat(exitCode).as("%s", output).isEqualTo(expectedExitCode);
            return output.toString();
        } finally {
            System.clearProperty("registry-bench.checkout");
        }
    }
}
