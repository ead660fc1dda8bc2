package io.serviceregistry.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs both example services against a real cluster, and verifies that kills, shutdowns and registry outages lose no orders. */
@LongForm
class ExamplesClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String RATE = "50"; // so that calls are in flight during every fault
    private static final String DEADLINE_SECONDS = "60"; // so that a slow machine fails no order
    private static final int EXIT_OF_SIGTERM = 143;

    @TempDir
    private static Path directory;

    private static NodeProcesses nodes;

    /** The view cache, separate for each test. A stale cache would cause calls to dead instances until the first sync. */
    @TempDir
    private Path views;

    private final List<ExampleProcess> processes = new ArrayList<>();
    private ExampleProcess first;
    private ExampleProcess second;

    /** The status line that the order service prints every second. */
    private record StatusLine(int failed, String chargedBy, boolean connected) {
        private static final Pattern LINE =
                Pattern.compile("o1: orders \\d+, failed (\\d+).* \\| (.*) \\| registry (connected|unreachable).*");

        static StatusLine healthy(String chargedBy) {
            return new StatusLine(0, chargedBy, true);
        }

        static List<StatusLine> of(List<String> lines) {
            return lines.stream()
                    .map(LINE::matcher)
                    .filter(Matcher::matches)
                    .map(line -> new StatusLine(
                            Integer.parseInt(line.group(1)),
                            line.group(2).replaceAll(" \\d+", ""),
                            line.group(3).equals("connected")))
                    .toList();
        }
    }

    /** The output of an order service after its first {@code skippedLines} lines, that is, once both payment instances receive orders. */
    private record OrderOutput(ExampleProcess process, int skippedLines) {
        private List<String> lines() {
            List<String> all = process.lines();
            return all.subList(skippedLines, all.size());
        }

        List<StatusLine> seconds() {
            return StatusLine.of(lines());
        }

        /** Returns the number of failed orders, including those that were in flight at shutdown. */
        int failed() {
            return total(lines(), "failed (\\d+)");
        }

        void awaitSeconds(int atLeast, Predicate<StatusLine> condition) {
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(seconds()).filteredOn(condition).hasSizeGreaterThanOrEqualTo(atLeast));
        }
    }

    @BeforeAll
    static void startNodes() {
        nodes = NodeProcesses.started(3, directory);
    }

    @AfterAll
    static void stopNodes() {
        nodes.close();
    }

    @BeforeEach
    void startPayments() {
        first = start("payment", "--id", "p1", "--takes", "100");
        second = start("payment", "--id", "p2", "--takes", "100", "--zone", "a");
        awaitLine(first, "p1: registered, lease \\d+");
        awaitLine(second, "p2: registered, lease \\d+");
    }

    @AfterEach
    void stop() {
        processes.forEach(ExampleProcess::close);
    }

    @Test
    void ordersFailOverIfAPaymentInstanceIsKilled() {
        OrderOutput orders = startOrders();
        first.kill();
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(orders.seconds())
                        .hasSizeGreaterThan(3)
                        .endsWith(StatusLine.healthy("p2"), StatusLine.healthy("p2"), StatusLine.healthy("p2")));
        assertThat(orders.process().terminate()).isEqualTo(EXIT_OF_SIGTERM);
        assertThat(orders.failed())
                .as("what was in flight is tried again elsewhere: %s", orders.lines())
                .isZero();
    }

    @Test
    void ordersContinueDuringARegistryOutage() {
        OrderOutput orders = startOrders("--attempts", "1");
        nodes.ids().forEach(nodes::kill);
        orders.awaitSeconds(
                4, second -> !second.connected() && second.chargedBy().equals("p1, p2"));
        awaitLine(first, "p1: the registry is unreachable; still serving");
        ExampleProcess other = start("order", "--id", "o2", "--cache", views.toString());
        awaitLine(other, "o2: .* failed 0 \\| p1 \\d+, p2 \\d+ \\| registry unreachable.*, cached view .*");
        nodes.ids().forEach(nodes::start);
        awaitLine(first, "p1: the registry is back, lease \\d+");
        awaitLine(second, "p2: the registry is back, lease \\d+");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(orders.seconds()).last().isEqualTo(StatusLine.healthy("p1, p2")));
        assertThat(orders.failed()).as("%s", orders.lines()).isZero();
    }

    @Test
    void gracefulShutdownLosesAndDuplicatesNoOrder() {
        OrderOutput orders = startOrders("--attempts", "1");
        assertThat(first.terminate()).isEqualTo(EXIT_OF_SIGTERM);
        orders.awaitSeconds(2, second -> second.chargedBy().equals("p2"));
        assertThat(orders.process().terminate()).isEqualTo(EXIT_OF_SIGTERM);
        assertThat(orders.failed()).as("%s", orders.lines()).isZero();

        assertThat(second.terminate()).isEqualTo(EXIT_OF_SIGTERM);
        assertThat(first.lines())
                .last()
                .asString()
                .matches("p1: stopped(, registry not notified)?, \\d+ orders charged");
        assertThat(total(first, "(\\d+) orders charged")).isEqualTo(total(orders.process(), "p1 (\\d+)"));
        assertThat(total(second, "(\\d+) orders charged")).isEqualTo(total(orders.process(), "p2 (\\d+)"));
    }

    /** Starts an order service with a long deadline, and waits until both payment instances receive its orders. */
    private OrderOutput startOrders(String... options) {
        List<String> args =
                new ArrayList<>(List.of("--rate", RATE, "--deadline", DEADLINE_SECONDS, "--cache", views.toString()));
        args.addAll(List.of(options));
        OrderOutput orders = new OrderOutput(start("order", args.toArray(String[]::new)), 0);
        orders.awaitSeconds(
                1, second -> second.chargedBy().equals("p1, p2") && second.connected() && second.failed() == 0);
        return new OrderOutput(orders.process(), orders.process().lines().size());
    }

    private ExampleProcess start(String service, String... args) {
        List<String> command = new ArrayList<>(List.of(service, "--registry", String.join(",", nodes.addresses())));
        command.addAll(List.of(args));
        ExampleProcess process = new ExampleProcess(directory, command.toArray(String[]::new));
        processes.add(process);
        return process;
    }

    private static void awaitLine(ExampleProcess process, String line) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(process.lines()).anyMatch(each -> each.matches(line)));
    }

    private static int total(ExampleProcess process, String pattern) {
        return total(process.lines(), pattern);
    }

    private static int total(List<String> lines, String pattern) {
        return Pattern.compile(pattern)
                .matcher(String.join("\n", lines))
                .results()
                .mapToInt(match -> Integer.parseInt(match.group(1)))
                .sum();
    }
}
