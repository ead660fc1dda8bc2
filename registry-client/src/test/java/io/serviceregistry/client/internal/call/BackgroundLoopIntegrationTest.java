package io.serviceregistry.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Runs a loop in a JVM of its own, which the loop's listener exits. */
class BackgroundLoopIntegrationTest {
    private static final int EXIT_CODE = 42;

    @Test
    void aListenerCanExitTheJvmAlthoughAShutdownHookClosesItsLoop() throws Exception {
        Process process = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ExitingApplication.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).isEqualTo(EXIT_CODE);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Exits from a listener, as an application does when it loses its leadership. */
    static final class ExitingApplication {
        private ExitingApplication() {}

        public static void main(String[] args) {
            Backoff backoff = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(1), new Random(0));
            BackgroundLoop loop = new BackgroundLoop.Group(Runnable::run, backoff).newLoop("the election");
            Runtime.getRuntime().addShutdownHook(new Thread(loop::close));
            loop.start(() -> loop.notifyListener(() -> Runtime.getRuntime().exit(EXIT_CODE)), error -> {});
        }
    }
}
