package io.serviceregistry.node.service;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.replication.Lane;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.Fuzz;
import io.serviceregistry.node.testkit.Gates;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchLimits;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes page tokens. Any caller can compute a valid checksum, so every token content must either yield a page or be rejected. */
class PageTokensFuzzTest {
    private static final Caller CALLER = Gates.anonymous(Duration.ofSeconds(5));
    private static final ChangesQuery ALL = new ChangesQuery("", "", "", List.of(), 0, 0);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final RecordingWrites log = new RecordingWrites();
    private final WatchHub hub =
            new WatchHub(new WatchLimits(10, 1 << 20, 1), () -> log.views().current(), Runnable::run, Runnable::run);
    private final ReadConsistency reads = new ReadConsistency(
            deadline -> CompletableFuture.completedFuture(log.views().current()),
            log.views(),
            OptionalLong::empty,
            timer);
    private final AdmissionControl gate = Gates.open(new ManualReadiness());

    @BeforeEach
    void change() {
        log.tell(changes -> hub.changed(List.of(changes)), hub::restored);
        Stream.<Command>of(
                        new RaiseFeatureLevel(1, FeatureLevel.NEWEST),
                        Fixtures.register("payments/i-1"),
                        Fixtures.register("payments/i-2"),
                        Fixtures.override("payments/i-1", Status.DOWN))
                .forEach(command -> log.submit(Lane.LEAVE, LoggedCommand.internal(command), Duration.ofSeconds(1))
                        .join());
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.1", "2.2147483647", "-9223372036854775808.0"})
    void ofChanges(String place) {
        fuzz(PageTokens.ofChanges("test", 0, ALL), place, this::changes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.2147483648", "2.-2147483648", "2.-1"})
    void aPlaceThatNoChangeHasIsRefused(String place) {
        assertThatThrownBy(() -> changes(PageTokens.ofChanges("test", 0, ALL).after(place)))
                .isInstanceOf(InvalidPageTokenException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2", "-9223372036854775808"})
    void ofHistory(String place) {
        ServiceKey payments = Fixtures.service("payments");
        ServiceHistory history = new ServiceHistory("test", reads, gate);

        fuzz(
                PageTokens.ofHistory("test", 0, payments, ""),
                place,
                token -> history.page(CALLER, payments, "", 1, token, ReadOptions.LINEARIZABLE)
                        .join());
    }

    @Test
    void ofOverrides() {
        OverrideList overrides = new OverrideList("test", reads, gate);

        fuzz(
                PageTokens.ofOverrides("test", ""),
                "default\npayments\ni-0\n",
                token -> overrides
                        .page(CALLER, "", 1, token, ReadOptions.LINEARIZABLE)
                        .join());
    }

    private void changes(String token) {
        new PastChanges("test", reads, gate, hub.history())
                .page(CALLER, ALL, 1, token)
                .join();
    }

    private void fuzz(PageTokens tokens, String place, Consumer<String> page) {
        Fuzz.text(getClass(), tokens.after(place), InvalidPageTokenException.class, page::accept);
        Fuzz.text(getClass(), place, InvalidPageTokenException.class, text -> page.accept(tokens.after(text)));
    }
}
