package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FeatureLevelRequiredException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.RequestIdGenerator;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.quota.SetDataLimit;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualReadiness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ApiCommandSubmitterTest {
    private static final ApiCaller CALLER = AuthFixtures.anonymous(Duration.ofSeconds(2));

    private final RecordingWrites log = new RecordingWrites();
    private final ManualReadiness readiness = new ManualReadiness();
    private final AdmissionControl admission = AuthFixtures.open(readiness);
    private final RequestIdGenerator identity = new RequestIdGenerator("n1", new SplittableRandom(1), log.views());
    private final ApiCommandSubmitter submissions = new ApiCommandSubmitter(log, log.views(), identity, admission);

    @Test
    void setsTheDeadlineToTheTimeoutPlusSlack() {
        long nowMillis = log.views().current().image().timeMillis();
        submit("payments/i-1");
        assertThat(log.last().command().notAfterMillis()).isEqualTo(nowMillis + 2_000 + 5_000);
        assertThat(log.last().timeout()).isEqualTo(CALLER.timeout());
    }

    @Test
    void keepsTheCallersRequestIdOrGeneratesOne() {
        RequestId own = new RequestId("client", 3, 2, 0);
        submissions
                .submit(
                        CALLER,
                        ApiRequestKind.REGISTER,
                        WritePriority.REGISTRATION,
                        own,
                        Fixtures.register("payments/i-1"))
                .join();
        assertThat(log.last().command().request()).isEqualTo(own);

        submit("payments/i-2");
        RequestId given = request(log.last().command());
        assertThat(given.clientId()).startsWith("node:n1:").hasSize("node:n1:".length() + 32);
        assertThat(given.sequence()).isEqualTo(1);
        assertThat(given.issuedAtMillis())
                .isEqualTo(log.views().current().image().timeMillis());
    }

    @Test
    void generatedIdsNeverAcknowledgeAPendingRequest() {
        List<LoggedCommand> proposed = new ArrayList<>();
        CompletableFuture<CommandResult> slow = new CompletableFuture<>();
        ApiCommandSubmitter slowly = new ApiCommandSubmitter(
                (lane, command, budget) -> {
                    proposed.add(command);
                    return proposed.size() == 2 ? slow : log.submit(lane, command, budget);
                },
                log.views(),
                identity,
                admission);
        for (int i = 0; i < 4; i++) {
            var unused = slowly.submit(
                    CALLER,
                    ApiRequestKind.REGISTER,
                    WritePriority.REGISTRATION,
                    null,
                    Fixtures.register("payments/i-" + i));
        }
        slow.completeExceptionally(new NotProposedException(NotProposedException.Reason.OVERLOADED));
        var unused = slowly.submit(
                CALLER, ApiRequestKind.REGISTER, WritePriority.REGISTRATION, null, Fixtures.register("payments/i-4"));

        assertThat(proposed)
                .extracting(command -> request(command).lowestPending())
                .containsExactly(1L, 2L, 2L, 2L, 5L);
    }

    @Test
    void rejectsACommandAboveTheFeatureLevel() {
        SetOverride command =
                new SetOverride(Fixtures.zone("a"), DeclaredInstanceStatus.DOWN, "", "", 0, List.of(), false, 1_000, 0);
        log.startOverAt(FeatureLevel.VACANT_HOSTS - 1);
        assertThatThrownBy(
                        () -> submissions.submit(CALLER, ApiRequestKind.OVERRULE, WritePriority.LEAVE, null, command))
                .isInstanceOf(FeatureLevelRequiredException.class)
                .hasMessage("the request needs feature level 14, and the cluster is at level 13:"
                        + " a member runs an older version, or the upgrade is not finalized yet");
        assertThat(log.submitted()).isEmpty();

        log.change(registry -> registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.VACANT_HOSTS)));
        submissions
                .submit(CALLER, ApiRequestKind.OVERRULE, WritePriority.LEAVE, null, command)
                .join();
        assertThat(log.submitted()).hasSize(1);
    }

    @Test
    void convertsAStateMachineRejectionToAnException() {
        submit("payments/i-1");
        assertThatThrownBy(() -> submissions
                        .submit(
                                CALLER,
                                ApiRequestKind.REGISTER,
                                WritePriority.REGISTRATION,
                                null,
                                Fixtures.registerIfAbsent("payments/i-1"))
                        .join())
                .cause()
                .isInstanceOfSatisfying(CommandRejectedException.class, rejected -> {
                    assertThat(rejected.reason()).isEqualTo(RejectionReason.INSTANCE_EXISTS);
                    assertThat(rejected.detail()).isEqualTo(1);
                });
    }

    @Test
    void nothingIsProposedByANodeThatDoesNotServe() {
        readiness.notReady(Optional.of("catching up"));
        assertThatThrownBy(() -> submit("payments/i-1"))
                .isInstanceOfSatisfying(
                        NotServingException.class,
                        e -> assertThat(e.reason()).isEqualTo(NotServingException.Reason.NOT_READY));
        readiness.notReady(Optional.empty());
        admission.stop();
        assertThatThrownBy(() -> submit("payments/i-1"))
                .isInstanceOfSatisfying(
                        NotServingException.class,
                        e -> assertThat(e.reason()).isEqualTo(NotServingException.Reason.STOPPING));
        assertThat(log.submitted()).isEmpty();
    }

    @Test
    void limitsDeniedRequestsThatAwaitConfirmation() {
        CompletableFuture<CatalogView> confirmation = new CompletableFuture<>();
        AdmissionControl control = new AdmissionControl(
                readiness,
                AuthFixtures.auth(AuthFixtures.OPEN, AuthFixtures.NO_RATE_LIMITS, new ManualClock()),
                log.views(),
                budget -> confirmation,
                (caller, action) -> {});
        Supplier<CompletableFuture<?>> unauthorized = () -> control.authorizeInAdvance(
                control.admit(CALLER, ApiRequestKind.GRANT, RequiredPermission.MANAGE_GRANTS));

        assertThat(Stream.generate(unauthorized).limit(AdmissionControl.MAX_PENDING_DENIALS))
                .noneMatch(CompletableFuture::isDone);
        assertThatThrownBy(() -> unauthorized.get().getNow(null))
                .hasCauseInstanceOf(TooManyWaitingReadsException.class);
        confirmation.complete(log.views().current());
        assertThatThrownBy(() -> unauthorized.get().getNow(null)).hasCauseInstanceOf(AuthorizationException.class);
    }

    @Test
    void theRejectionOfAnInternalWriteNamesNoUsers() {
        long term = log.views().current().image().scalars().term();
        submit("payments/i-1");
        log.submit(WritePriority.REGISTRATION, LoggedCommand.internal(new SetDataLimit(term, 1)), CALLER.timeout())
                .join();

        assertThat(largestUsers(CALLER)).contains("default/payments");
        assertThat(largestUsers(ApiCaller.INTERNAL)).isEmpty();
    }

    private String largestUsers(ApiCaller caller) {
        return submissions
                .submit(caller, ApiRequestKind.REGISTER, WritePriority.REGISTRATION, null, Fixtures.register("a/1"))
                .handle((result, failure) -> ((CommandRejectedException) failure.getCause()).largestUsers())
                .join();
    }

    private void submit(String path) {
        submissions
                .submit(CALLER, ApiRequestKind.REGISTER, WritePriority.REGISTRATION, null, Fixtures.register(path))
                .join();
    }

    private static RequestId request(LoggedCommand command) {
        return Objects.requireNonNull(command.request());
    }
}
