package io.serviceregistry.bench.report;

import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * The machine and software on which a benchmark ran, reported with its results.
 *
 * @param date the time of the run, in UTC
 * @param commit the output of {@code git describe --dirty}, or empty if there is no Git checkout
 * @param cores the number of available processors
 * @param loadAverage the one-minute load average before any process was started
 * @param system the operating system
 * @param jdk the JVM that runs the load generator and the nodes
 * @param fileSystem the file system type of the data directory
 */
public record RunEnvironment(
        String date, String commit, int cores, double loadAverage, String system, String jdk, String fileSystem) {

    public static RunEnvironment ofMachine(Path checkout, Path data) {
        return new RunEnvironment(
                Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                firstLine(List.of("git", "-C", checkout.toString(), "describe", "--always", "--dirty")),
                Runtime.getRuntime().availableProcessors(),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
                System.getProperty("os.name") + ' ' + System.getProperty("os.version"),
                System.getProperty("java.vm.name") + ' ' + Runtime.version(),
                Unchecked.get(() -> Files.getFileStore(data)).type());
    }

    /** Runs a command and returns the first line of its output, or an empty string if it cannot be started. */
    public static String firstLine(List<String> command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return output.lines().findFirst().orElse("");
        } catch (IOException e) {
            return "";
        }
    }

    public String text() {
        return "%s, commit %s, %d cores, load average %s, %s, %s, data on %s%n"
                .formatted(date, commit, cores, ResultTable.formatNumber(loadAverage), system, jdk, fileSystem);
    }
}
