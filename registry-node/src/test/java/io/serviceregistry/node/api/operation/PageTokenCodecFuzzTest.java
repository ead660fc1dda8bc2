package io.serviceregistry.node.api.operation;

import static io.serviceregistry.node.testkit.ErrorConditions.errorCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.FixedConsensusView;
import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchLimits;
import io.serviceregistry.proto.v1.ListChangesRequest;
import io.serviceregistry.proto.v1.ListHistoryRequest;
import io.serviceregistry.proto.v1.ListOverridesRequest;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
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
class PageTokenCodecFuzzTest {
    private static final ApiCaller CALLER = AuthFixtures.anonymous(Duration.ofSeconds(5));
    private static final PageTokenCodec CHANGES =
            PageTokenCodec.ofChanges("test", 0, ListChangesRequest.getDefaultInstance(), Set.of());

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final RecordingWrites log = new RecordingWrites();
    private final WatchHub hub =
            new WatchHub(new WatchLimits(10, 1 << 20, 1), () -> log.views().current(), Runnable::run, Runnable::run);
    private final ConsistentViewProvider reads = new ConsistentViewProvider(
            deadline -> CompletableFuture.completedFuture(log.views().current()),
            log.views(),
            OptionalLong::empty,
            timer);
    private final AuthorizedCatalogReader authorized =
            new AuthorizedCatalogReader(reads, AuthFixtures.open(new ManualReadiness()));
    private final ResponseHeaderMapper headers =
            new ResponseHeaderMapper(GrpcApiFixture.CLUSTER, FixedConsensusView.leader("n1"), () -> 0);

    @BeforeEach
    void populateRegistry() {
        log.setListeners(changes -> hub.onChanges(List.of(changes), log.views().current()), hub::onReset);
        Stream.<Command>of(
                        Fixtures.register("payments/i-1"),
                        Fixtures.register("payments/i-2"),
                        Fixtures.override("payments/i-1", DeclaredInstanceStatus.DOWN))
                .forEach(command -> log.submit(
                                WritePriority.LEAVE, LoggedCommand.internal(command), Duration.ofSeconds(1))
                        .join());
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.1", "2.2147483647", "-9223372036854775808.0"})
    void fuzzesChangeTokens(String position) {
        fuzz(CHANGES, position, this::changes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.2147483648", "2.-2147483648", "2.-1"})
    void rejectsAnOutOfRangeChangeIndex(String position) {
        assertThatThrownBy(() -> changes(CHANGES.after(position))).has(errorCode(ErrorCode.INVALID_PAGE_TOKEN));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2", "-9223372036854775808"})
    void fuzzesHistoryTokens(String position) {
        ServiceKey payments = Fixtures.service("payments");
        ServiceHistoryReader history =
                new ServiceHistoryReader("test", authorized, headers, Runnable::run, new SystemClock());

        fuzz(
                PageTokenCodec.ofHistory("test", 0, payments, ""),
                position,
                token -> history.listHistory(
                                CALLER,
                                ListHistoryRequest.newBuilder()
                                        .setService("payments")
                                        .setPageSize(1)
                                        .setPageToken(token)
                                        .build())
                        .join());
    }

    @Test
    void fuzzesOverrideTokens() {
        StatusOverrideLister overrides = new StatusOverrideLister("test", authorized, headers);

        fuzz(
                PageTokenCodec.ofOverrides("test", ""),
                "default\npayments\ni-0\n",
                token -> overrides
                        .listOverrides(
                                CALLER,
                                ListOverridesRequest.newBuilder()
                                        .setPageSize(1)
                                        .setPageToken(token)
                                        .build())
                        .join());
    }

    private void changes(String token) {
        new RecentChangesReader("test", authorized, headers, hub.history())
                .listChanges(
                        CALLER,
                        ListChangesRequest.newBuilder()
                                .setPageSize(1)
                                .setPageToken(token)
                                .build())
                .join();
    }

    private void fuzz(PageTokenCodec tokens, String position, Consumer<String> page) {
        ParserFuzzer.text(getClass(), tokens.after(position), errorCode(ErrorCode.INVALID_PAGE_TOKEN), page::accept);
        ParserFuzzer.text(
                getClass(), position, errorCode(ErrorCode.INVALID_PAGE_TOKEN), text -> page.accept(tokens.after(text)));
    }
}
