package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests whether a process that never closes its registration deregisters on SIGTERM, on normal exit and on SIGKILL. */
class DeregisterOnExitClusterTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ScriptedNode node = new ScriptedNode("n1");

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void sigtermDeregisters() throws IOException {
        Process program = start();
        program.destroy();
        assertThat(deregisteredOnExit(program)).isTrue();
    }

    @Test
    @LongForm
    void returningFromMainDeregisters() throws IOException {
        Process program = start();
        program.getOutputStream().close();
        assertThat(deregisteredOnExit(program)).isTrue();
    }

    @Test
    void sigkillDoesNotDeregister() throws IOException {
        Process program = start();
        program.destroyForcibly();
        assertThat(deregisteredOnExit(program)).isFalse();
    }

    private boolean deregisteredOnExit(Process program) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(program.isAlive()).isFalse());
        return !node.received(DeregisterRequest.class).isEmpty();
    }

    /** Starts the child process, and returns once its instance has been registered and renewed. */
    private Process start() throws IOException {
        Process program = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        node.address())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(node.received(KeepAliveRequest.class)).isNotEmpty());
        return program;
    }

    /** A child process that keeps an instance registered until its standard input is closed. */
    static final class Program {
        public static void main(String[] args) throws IOException {
            RegistryClient client = RegistryClient.builder().addresses(args[0]).build();
            client.keepRegistered(InstanceSpec.of("payments", "i-1", "http://10.0.0.7:8080")
                    .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(3))));
            var unused = System.in.read();
        }
    }
}
