package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.UpdateRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests whether a process deregisters, and whether it reports a crash, for each way in which it can end. */
class DeregisterOnExitClusterTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ScriptedNode node = new ScriptedNode("n1");

    private Path output;

    @BeforeEach
    void chooseOutput(@TempDir Path folder) {
        output = folder.resolve("output");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void sigtermDeregisters() throws IOException {
        Process program = start("return");
        program.destroy();
        assertThat(reportOnExit(program)).containsExactly("planned: ");
    }

    @Test
    void anExceptionOfMainIsACrash() throws IOException {
        Process program = start("throw");
        program.getOutputStream().close();
        assertThat(reportOnExit(program))
                .containsExactly("crashed: uncaught java.lang.IllegalStateException in thread main");
        assertThat(output).content().contains("Exception in thread \"main\" java.lang.IllegalStateException: secret");
        assertThat(program.exitValue()).isOne();
    }

    @Test
    void sigtermIsPlannedIfOtherThreadsHaveSurvivedAnExceptionOfMain() throws IOException {
        Process program = start("survive");
        program.getOutputStream().close();
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(output).content().contains("secret"));
        program.destroy();
        assertThat(reportOnExit(program)).containsExactly("planned: ");
    }

    @ParameterizedTest
    @CsvSource({
        "return, 'planned: '",
        "exit, planned: System.exit in io.serviceregistry.client.DeregisterOnExitClusterTest$Program.main",
        "report, crashed: disk full",
        "own-hook, crashed: uncaught java.lang.IllegalStateException in thread main",
        "exiting-handler, crashed: uncaught exception in thread worker"
    })
    @LongForm
    void otherEndsAreReportedAsWhatTheyAre(String end, String report) throws IOException {
        Process program = start(end);
        program.getOutputStream().close();
        assertThat(reportOnExit(program)).containsExactly(report);
    }

    @Test
    void aHookThatDrainsBeforeTheHookOfTheClientStartsKeepsTheInstance() throws IOException {
        Process program = start("drain");
        program.getOutputStream().write(0);
        program.getOutputStream().flush();
        await().atMost(TIMEOUT).until(() -> !node.received(UpdateRequest.class).isEmpty());
        await().during(Duration.ofMillis(1500))
                .atMost(TIMEOUT)
                .failFast(
                        () -> assertThat(node.received(DeregisterRequest.class)).isEmpty())
                .until(program::isAlive);
        program.getOutputStream().close();
        assertThat(reportOnExit(program)).containsExactly("planned: ");
    }

    @Test
    void sigkillDoesNotDeregister() throws IOException {
        Process program = start("return");
        program.destroyForcibly();
        assertThat(reportOnExit(program)).isEmpty();
    }

    private List<String> reportOnExit(Process program) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(program.isAlive()).isFalse());
        return node.received(DeregisterRequest.class).stream()
                .map(request -> (request.getCrashed() ? "crashed: " : "planned: ") + request.getReason())
                .distinct()
                .toList();
    }

    /** Starts the child process, and returns once its instance has been registered and renewed. */
    private Process start(String end) throws IOException {
        Process program = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        node.address(),
                        end)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(node.received(KeepAliveRequest.class)).isNotEmpty());
        return program;
    }

    /** A child process that keeps an instance registered until it can read its standard input, and then ends as its second argument says. */
    static final class Program {
        public static void main(String[] args) throws IOException {
            RegistryClient client = RegistryClient.builder().addresses(args[0]).build();
            Registration registration = client.keepRegistered(InstanceSpec.of("payments", "i-1", "http://10.0.0.7:8080")
                    .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(3))));
            var unused = System.in.read();
            switch (args[1]) {
                case "throw" -> fail();
                case "exit" -> System.exit(1);
                case "report" -> registration.closeAsCrashed("disk full");
                case "survive" -> {
                    new Thread(new CompletableFuture<Void>()::join).start();
                    fail();
                }
                case "own-hook" -> {
                    Runtime.getRuntime().addShutdownHook(new Thread(client::close));
                    fail();
                }
                case "exiting-handler" -> {
                    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> System.exit(1));
                    new Thread(Program::fail, "worker").start();
                }
                case "drain" -> drainOnExit(registration);
                default -> {}
            }
        }

        /** Drains the instance at the exit, and closes it at the end of the standard input. */
        private static void drainOnExit(Registration registration) {
            // The JVM starts hooks one by one in a random order, so one of these almost always precedes that of the
            // client.
            for (int i = 0; i < 100; i++) {
                Runtime.getRuntime().addShutdownHook(new Thread() {
                    @Override
                    public void start() {
                        if (registration.spec().status() != ReportedStatus.DRAINING) {
                            registration
                                    .updateStatus(ReportedStatus.DRAINING)
                                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                    .join();
                        }
                    }
                });
            }
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                try {
                    var unused = System.in.read();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                registration.close();
            }));
        }

        private static void fail() {
            throw new IllegalStateException("secret");
        }
    }
}
