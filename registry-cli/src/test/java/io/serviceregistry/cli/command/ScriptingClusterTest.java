package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.Main;
import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code discover --wait}, {@code watch --exec} and watches in pipelines against a real node. */
class ScriptingClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static EmbeddedRegistry registry;
    private static RegistryClient client;

    @TempDir
    private Path folder;

    private final CountingClock clock = new CountingClock();

    @BeforeAll
    static void startRegistry() {
        registry = EmbeddedRegistry.start();
        client = RegistryClient.builder()
                .addresses(registry.address())
                .callDeadline(TIMEOUT)
                .build();
    }

    @AfterAll
    static void stopRegistry() {
        client.close();
        registry.close();
    }

    @Test
    void aWaitEndsOnceEnoughInstancesMatch() {
        register("web", "old", "1");
        register("web", "new1", "2");
        try (RunningCommand wait = start("discover", "web", "--wait=2m", "--min-healthy=2", "-l", "version=2")) {
            clock.awaitChecks();
            register("web", "new2", "2");

            assertThat(wait.awaitExit()).isZero();
            assertThat(wait.printed().out()).contains("new1", "new2").doesNotContain("old");
        }
    }

    @Test
    void aWaitFailsAtItsTimeoutAndShowsTheInstances() {
        register("few", "only", "1");
        RunningCommand tooFew = start("discover", "few", "--wait=200ms", "--min-healthy=2");
        assertThat(tooFew.awaitExit()).isOne();
        assertThat(tooFew.printed().out()).contains("only");
        assertThat(tooFew.printed().err()).contains("default/few", ": 1 (expected: at least 2)");

        RunningCommand missing = start("discover", "missing", "--wait=200ms", "-o=json");
        assertThat(missing.awaitExit()).isOne();
        assertThat(missing.printed().err()).contains("WAIT_TIMEOUT");
    }

    @Test
    void aWaitForADrainEndsOnceNoInstanceGetsCalls() {
        register("leaving", "a", "1");
        register("leaving", "b", "2");
        try (RunningCommand wait = start("discover", "leaving", "--wait=2m", "--drained", "--all", "-l", "version=1")) {
            clock.awaitChecks();
            assertThat(start("update", "leaving", "a", "--status=DRAINING").awaitExit())
                    .isZero();

            assertThat(wait.awaitExit()).isZero();
            assertThat(wait.printed().out()).contains("DRAINING");
        }
        assertThat(start("discover", "leaving", "--wait=200ms", "--drained").awaitExit())
                .isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "discover a --drained, needs --wait",
        "discover a --wait=1s --drained --min-healthy=1, excludes --min-healthy",
        "discover a --wait=1s --min-healthy=0, use --drained",
        "discover a --wait=1s --selector=(, selector",
        "watch a --exec=, --exec: empty",
        "watch a --exec-timeout=1s, --exec=COMMAND"
    })
    void invalidOptionsAreUsageErrors(String line, String message) {
        RunningCommand command = start(line.split(" "));
        assertThat(command.awaitExit()).isEqualTo(2);
        assertThat(command.printed().err()).contains(message);
    }

    @Test
    void eachEventHasTheHealthyCountOfItsService() {
        register("count", "a", "1");
        register("count-other", "a", "1");
        try (RunningCommand watch = start("watch", "count", "count-other", "-o=json")) {
            eventually().untilAsserted(() -> assertThat(watch.printed().out()).contains("\"healthy\":2,\"instances\""));
            client.deregister(InstanceKey.of("count", "a"));
            eventually().untilAsserted(() -> assertThat(watch.printed().out()).contains("\"healthy\":0,\"instance\""));
        }
    }

    @Test
    void changesDuringARunCauseOneMoreRunWithTheLastState() throws IOException {
        Path lists = folder.resolve("lists");
        String command = inFolder(
                "mkdir running || touch overlap; cat >>lists; until [ -e go ]; do sleep 0.05; done; rmdir running");
        try (RunningCommand watch = start("watch", "busy", "--exec", command, "--exec-timeout=2m")) {
            eventually().untilAsserted(() -> assertThat(lists).content().contains("\"healthy\":0"));
            for (int i = 0; i < 5; i++) {
                register("busy", "i" + i, "1");
            }
            assertThat(lists).content().hasLineCount(1);
            Files.createFile(folder.resolve("go"));

            eventually().untilAsserted(() -> assertThat(lists).content().contains("\"healthy\":5", "\"i4\""));
            assertThat(watch.printed().out()).isEmpty();
        }
        assertThat(folder.resolve("overlap")).doesNotExist();
    }

    @Test
    void aFailedCommandIsRepeatedWithoutAChangeAndASuccessfulOneIsNot() {
        register("retry", "a", "1");
        String command = inFolder("cat >>lists; [ -e failed ] || { touch failed; exit 3; }");
        try (RunningCommand watch = start("watch", "retry", "--exec", command)) {
            eventually().untilAsserted(() -> assertThat(watch.printed().err()).contains("code 3; trying again"));
            for (int minute = 0; minute < 3; minute++) {
                clock.awaitChecks();
                clock.skippedSeconds.addAndGet(60);
            }
            clock.awaitChecks();
            assertThat(folder.resolve("lists")).content().hasLineCount(2);
        }
    }

    @Test
    void aCommandThatDoesNotReadALongListIsKilledAtItsTimeout() {
        for (int i = 0; i < 100; i++) {
            register("long", "i" + i, "x".repeat(1000));
        }
        RunningCommand hung = start("watch", "long", "--once", "--exec=sleep 600", "--exec-timeout=200ms");
        assertThat(hung.awaitExit()).isOne();
        assertThat(hung.printed().err()).contains("longer than --exec-timeout");
        assertThat(start("watch", "long", "--once", "--exec=true").awaitExit()).isZero();
    }

    /** Nothing changes after the first line, so no write fails. */
    @ParameterizedTest
    @EnabledOnOs(OS.LINUX)
    @CsvSource({"watch quiet, synced", "watch quiet --exec=cat, healthy", "kv watch, written"})
    void aWatchEndsWithItsReader(String line, String expected) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(withAddress((line + " -o=json").split(" ")));
        Path errors = folder.resolve("errors");
        Process watch =
                new ProcessBuilder(command).redirectError(errors.toFile()).start();
        try {
            try (BufferedReader output = watch.inputReader(StandardCharsets.UTF_8)) {
                assertThat(output.readLine()).as(Files.readString(errors)).contains(expected);
            }
            assertThat(watch.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(watch.exitValue()).as(Files.readString(errors)).isZero();
        } finally {
            watch.destroyForcibly();
        }
    }

    private String inFolder(String command) {
        return "cd '" + folder + "'; " + command;
    }

    private RunningCommand start(String... arguments) {
        return new RunningCommand(clock, withAddress(arguments));
    }

    private static List<String> withAddress(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--address=" + registry.address(), "--timeout=1m"));
        return all;
    }

    private static void register(String service, String id, String version) {
        var unused = client.register(InstanceSpec.of(service, id, "http://127.0.0.1:80")
                .withMetadata(Map.of("version", version))
                .withLease(LeasePolicy.withoutTtl()));
    }

    private static ConditionFactory eventually() {
        return await().atMost(TIMEOUT);
    }

    /** The system's clock, which shows when a command has found nothing to do, and can skip time. */
    private static final class CountingClock implements CliClock {
        private final CliClock system = new SystemCliClock();
        private final AtomicInteger sleeps = new AtomicInteger();
        private final AtomicInteger skippedSeconds = new AtomicInteger();

        /** Waits until the command has completed a whole check of its watch, and keeps running. */
        void awaitChecks() {
            int before = sleeps.get();
            eventually().untilAsserted(() -> assertThat(sleeps).hasValueGreaterThan(before + 1));
        }

        @Override
        public long monotonicNanos() {
            return system.monotonicNanos() + TimeUnit.SECONDS.toNanos(skippedSeconds.get());
        }

        @Override
        public Instant now() {
            return system.now();
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
            sleeps.incrementAndGet();
            system.sleep(duration);
        }
    }
}
