package io.serviceregistry.client.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InvalidFieldException;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistrationCounters;
import io.serviceregistry.client.RegistrationListener;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeRegistrationRpcs;
import io.serviceregistry.client.testkit.FakeRenewalStreams;
import io.serviceregistry.client.testkit.FakeRenewalStreams.Behavior;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.UpdateRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests a registration with a 9 s TTL against a fake registry in virtual time. */
@SuppressWarnings("FutureReturnValueIgnored") // only the requests that are sent matter
class AutoRenewedRegistrationTest {

    private final StatusRuntimeException lost =
            TestResponses.indeterminate(Status.Code.DEADLINE_EXCEEDED, "INDETERMINATE");
    private final StatusRuntimeException noLeader = TestResponses.notApplied(Status.Code.UNAVAILABLE, "NO_LEADER");
    private final StatusRuntimeException replaced =
            TestResponses.notApplied(Status.Code.FAILED_PRECONDITION, "LEASE_REPLACED");
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    private final InstanceSpec spec = InstanceSpec.of("default/payments", "i-1", "http://10.0.0.7:8080")
            .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(9)));
    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeRegistrationRpcs registry = new FakeRegistrationRpcs(scheduler);
    private final FakeRenewalStreams streams = new FakeRenewalStreams(scheduler);
    private final SplittableRandom random = new SplittableRandom(ClientTestSeeds.seed());
    private final LeaseRenewer renewer = new LeaseRenewer(scheduler, streams, () -> List.of("a", "b"), random);
    private final RecordingListener listener = new RecordingListener();
    private final RegistrationDependencies environment = new RegistrationDependencies(
            scheduler,
            registry,
            renewer,
            new Backoff(Duration.ofMillis(200), Duration.ofSeconds(5), random),
            () -> Instant.EPOCH,
            new ListenerNotifier(Runnable::run, Runnable::run));

    AutoRenewedRegistrationTest() {
        streams.deliverTo(renewer);
    }

    @Nested
    class Registering {

        @Test
        void registersAndRenews() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(30));
            assertThat(state(registration)).isEqualTo(new RegistrationState.Registered(1, 101));
            assertThat(registration.state().counters().renewals()).isBetween(9L, 11L);
            assertThat(registry.pendingIds()).isZero();
        }

        @Test
        void limitsConcurrencyAndSkipsARegistrationClosedWhileQueued() {
            registry.delay(Duration.ofSeconds(1));
            List<AutoRenewedRegistration> batch = Stream.generate(() -> start())
                    .limit(3 * RegisterConcurrencyLimiter.MAX_IN_FLIGHT)
                    .toList();
            AutoRenewedRegistration last = start();
            scheduler.advance(Duration.ofMillis(500));
            assertThat(registry.sent(RegisterRequest.class)).hasSize(RegisterConcurrencyLimiter.MAX_IN_FLIGHT);
            var closed = last.close(CLOSE_TIMEOUT);
            scheduler.advance(Duration.ofSeconds(4));
            assertThat(closed).isDone();
            assertThat(registry.sent(RegisterRequest.class)).hasSameSizeAs(batch);
            assertThat(batch).allMatch(one -> state(one) instanceof RegistrationState.Registered);
        }

        @Test
        void failingRegistrationsDoNotBlockQueuedOnes() {
            registry.onRegister(
                    request -> request.getRequestId().getSequence() <= 2 * RegisterConcurrencyLimiter.MAX_IN_FLIGHT
                            ? lost
                            : registry.grant(request));
            List<AutoRenewedRegistration> batch = Stream.generate(() -> start())
                    .limit(3 * RegisterConcurrencyLimiter.MAX_IN_FLIGHT)
                    .toList();
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(state(batch.get(0))).isInstanceOf(RegistrationState.Registering.class);
            assertThat(state(batch.get(batch.size() - 1))).isInstanceOf(RegistrationState.Registered.class);
        }

        @Test
        void retriesUntilTheClusterHasALeader() {
            registry.onRegister(request -> noLeader);
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofHours(1));
            assertThat(state(registration)).isEqualTo(new RegistrationState.Registering(0));
            assertThat(registration.state().settled()).isNotDone();
            registry.onRegister(registry::grant);
            scheduler.advance(Duration.ofSeconds(6));
            assertThat(state(registration)).isEqualTo(new RegistrationState.Registered(1, 101));
            assertThat(registration.state().settled()).isCompletedWithValue(new RegistrationState.Registered(1, 101));
        }

        @Test
        void retriesAnIndeterminateRegistrationWithTheSameId() {
            registry.onRegister(request -> lost);
            start();
            scheduler.advance(Duration.ofSeconds(2));
            registry.onRegister(request -> noLeader); // does not settle the earlier attempts
            scheduler.advance(Duration.ofSeconds(10));
            registry.onRegister(registry::grant);
            scheduler.advance(Duration.ofSeconds(10));
            List<RegisterRequest> sent = registry.sent(RegisterRequest.class);
            assertThat(sent).hasSizeGreaterThan(4);
            assertThat(sent).containsOnly(sent.get(0));
            assertThat(registry.pendingIds()).isZero();
        }

        @Test
        void anOversizedRegistrationIsNotRepeated() {
            registry.onRegister(request -> Status.RESOURCE_EXHAUSTED
                    .withDescription("gRPC message exceeds maximum size 16384: 20000")
                    .asRuntimeException());
            start();
            scheduler.advance(Duration.ofSeconds(20));
            assertThat(registry.sent(RegisterRequest.class)).hasSize(1);
        }

        @Test
        void aRegistrationThatWasNotAppliedGetsANewId() {
            registry.onRegister(request -> TestResponses.notApplied(Status.Code.RESOURCE_EXHAUSTED, "REGISTRY_FULL"));
            start();
            scheduler.advance(Duration.ofSeconds(20));
            assertThat(registry.sent(RegisterRequest.class))
                    .hasSizeGreaterThan(3)
                    .extracting(request -> request.getRequestId().getSequence())
                    .doesNotHaveDuplicates();
        }

        @Test
        void assumesTheLeaseStartedAtTheFirstAttempt() {
            registry.onRegister(request -> lost);
            start();
            scheduler.advance(Duration.ofSeconds(4));
            registry.onRegister(registry::grant); // a deduplicated result, granted up to 4 s ago
            scheduler.advance(Duration.ofSeconds(6));
            int registrations = registry.sent(RegisterRequest.class).size();
            assertThat(registrations).isGreaterThan(1);
            assertThat(streams.sent()).isNotEmpty();
            assertThat(listener.states.get(0)).isInstanceOf(RegistrationState.Registered.class);
            assertThat(Duration.ofNanos(streams.sent().get(0).atNanos() - listener.changedAtNanos.get(0)))
                    .isLessThan(Duration.ofMillis(50));
        }

        @Test
        void doesNotRetryAnInvalidSpec() {
            registry.onRegister(request -> TestResponses.notApplied(Status.Code.INVALID_ARGUMENT, "INVALID_FIELD"));
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofMinutes(1));
            assertThat(registry.sent(RegisterRequest.class)).hasSize(1);
            assertThat(state(registration))
                    .isInstanceOfSatisfying(
                            RegistrationState.Rejected.class,
                            rejected -> assertThat(rejected.cause()).isInstanceOf(InvalidFieldException.class));
            assertThat(registration.terminated()).isCompleted();
        }

        @Test
        void onlyIfAbsentIsRejectedIfTheInstanceExists() {
            registry.onRegister(request -> TestResponses.notApplied(Status.Code.ALREADY_EXISTS, "INSTANCE_EXISTS"));
            AutoRenewedRegistration registration = start(RegistrationOptions.DEFAULT.onlyIfAbsent());
            scheduler.advance(Duration.ofMinutes(1));
            assertThat(registry.sent(RegisterRequest.class)).singleElement().matches(RegisterRequest::getIfAbsent);
            assertThat(state(registration)).isInstanceOf(RegistrationState.Rejected.class);
        }
    }

    @Nested
    class Renewing {

        @Test
        void registersAgainWithThePreviousLeaseIdIfTheLeaseIsUnknown() {
            AutoRenewedRegistration registration = start();
            streams.outcomes(leaseId -> leaseId == 1 ? RenewalStatus.UNKNOWN : RenewalStatus.RENEWED);
            scheduler.advance(Duration.ofSeconds(30));
            List<RegisterRequest> sent = registry.sent(RegisterRequest.class);
            assertThat(sent).hasSize(2);
            assertThat(sent.get(0).hasPreviousLeaseId()).isFalse();
            assertThat(sent.get(1).getPreviousLeaseId()).isEqualTo(1);
            assertThat(sent.get(1).getRequestId()).isNotEqualTo(sent.get(0).getRequestId());
            assertThat(state(registration)).isEqualTo(new RegistrationState.Registered(2, 102));
            assertThat(registration.state().counters().reRegistrations()).isEqualTo(1);
        }

        @Test
        void staysFencedWhileItsSuccessorIsRegistered() {
            existingInstance(42, 6_000, "http://10.0.0.9:8080");
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            streams.outcomes(leaseId -> RenewalStatus.REPLACED);
            scheduler.advance(Duration.ofSeconds(3));
            assertThat(state(registration)).isEqualTo(new RegistrationState.Fenced(1));
            assertThat(listener.states).last().isEqualTo(new RegistrationState.Fenced(1));
            scheduler.advance(Duration.ofHours(1));
            assertThat(registry.sent(RegisterRequest.class)).hasSize(1);
            assertThat(streams.sent()).hasSize(1);
        }

        @Test
        void reclaimsItsIdOnlyWhenTheSuccessorHasExpiredAndIsNotRetained() {
            start();
            scheduler.advance(Duration.ofSeconds(1));
            streams.outcomes(leaseId -> leaseId == 1 ? RenewalStatus.REPLACED : RenewalStatus.RENEWED);
            Instance.Builder successor =
                    Instance.newBuilder().setLeaseId(7).setStatus(EffectiveStatus.EFFECTIVE_STATUS_DOWN);
            registry.onGet(request ->
                    GetInstanceResponse.newBuilder().setInstance(successor).build());
            scheduler.advance(Duration.ofMinutes(1));
            successor.setStatus(EffectiveStatus.EFFECTIVE_STATUS_LAPSED).setHealthy(true);
            scheduler.advance(Duration.ofMinutes(1));
            assertThat(registry.sent(RegisterRequest.class)).hasSize(1);

            successor.setHealthy(false);
            scheduler.advance(Duration.ofSeconds(7));

            assertThat(registry.sent(RegisterRequest.class))
                    .extracting(RegisterRequest::getPreviousLeaseId)
                    .containsExactly(0L, 7L);
        }

        @Test
        void isFencedIfReRegistrationFindsANewerLease() {
            existingInstance(42, 6_000, "http://10.0.0.9:8080");
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            streams.outcomes(leaseId -> RenewalStatus.UNKNOWN);
            registry.onRegister(request -> replaced);
            scheduler.advance(Duration.ofMinutes(1));
            assertThat(state(registration)).isEqualTo(new RegistrationState.Fenced(1));
            assertThat(registry.sent(RegisterRequest.class)).hasSize(2);
        }

        @Test
        void reportsARecoveredLease() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            streams.outcomes(leaseId -> RenewalStatus.RECOVERED);
            scheduler.advance(Duration.ofSeconds(3));
            assertThat(listener.recovered).containsExactly(1L);
            assertThat(registration.state().counters()).isEqualTo(new RegistrationCounters(1, 1, 0));
            assertThat(state(registration)).isEqualTo(new RegistrationState.Registered(1, 101));
        }

        @Test
        void reportsSinceWhenAllNodesAreUnreachable() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(10));
            streams.behavior("a", Behavior.HANGS);
            streams.behavior("b", Behavior.CONNECTION_REFUSED);
            scheduler.advance(Duration.ofSeconds(5));
            assertThat(state(registration)).isInstanceOfSatisfying(RegistrationState.Unreachable.class, unreachable -> {
                assertThat(unreachable.leaseId()).isEqualTo(1);
                assertThat(Duration.between(unreachable.since(), Instant.EPOCH))
                        .isBetween(Duration.ofSeconds(3), Duration.ofSeconds(5));
            });
            streams.behavior("b", Behavior.RESPONDS);
            scheduler.advance(Duration.ofSeconds(2));
            assertThat(state(registration)).isEqualTo(new RegistrationState.Registered(1, 101));
        }

        @Test
        void aRegistrationWithoutTtlIsNotRenewed() {
            AutoRenewedRegistration registration = new AutoRenewedRegistration(
                    spec.withLease(LeasePolicy.withoutTtl()), RegistrationOptions.DEFAULT, environment);
            registration.start();
            scheduler.advance(Duration.ofHours(1));
            assertThat(streams.sent()).isEmpty();
            assertThat(state(registration)).isInstanceOf(RegistrationState.Registered.class);
        }
    }

    @Nested
    class Updating {

        @Test
        void sendsOnlyChangedFieldsWithTheLeaseId() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            CompletableFuture<Void> acknowledged = registration.change(now -> now.withStatus(ReportedStatus.DRAINING));
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(acknowledged).isCompleted();
            assertThat(registry.sent(UpdateRequest.class)).singleElement().satisfies(update -> {
                assertThat(update.getLeaseId()).isEqualTo(1);
                assertThat(update.getStatus())
                        .isEqualTo(io.serviceregistry.proto.v1.ReportedStatus.REPORTED_STATUS_DRAINING);
                assertThat(update.hasMetadata()).isFalse();
                assertThat(update.hasWeight()).isFalse();
            });
        }

        @Test
        void coalescesChangesMadeDuringAnUpdate() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            List<CompletableFuture<Void>> acknowledged = new ArrayList<>();
            for (int i = 1; i <= 50; i++) {
                int weight = i;
                acknowledged.add(registration.change(now -> now.withWeight(weight)));
            }
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(acknowledged).allMatch(CompletableFuture::isDone);
            assertThat(registry.sent(UpdateRequest.class))
                    .extracting(UpdateRequest::getWeight)
                    .containsExactly(1, 50);
        }

        @Test
        void sendsAnAssignedFieldThatKeepsItsValue() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            CompletableFuture<Void> acknowledged = registration.change(now -> now, UpdatableField.WEIGHT);
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(acknowledged).isCompleted();
            assertThat(registry.sent(UpdateRequest.class)).singleElement().satisfies(update -> {
                assertThat(update.getWeight()).isEqualTo(spec.weight());
                assertThat(update.hasMetadata()).isFalse();
            });
        }

        @Test
        void metadataCanBeEmptied() {
            AutoRenewedRegistration registration =
                    new AutoRenewedRegistration(spec.withMetadata("k", "v"), RegistrationOptions.DEFAULT, environment);
            registration.start();
            scheduler.advance(Duration.ofSeconds(1));
            registration.change(now -> now.withMetadata(Map.of()));
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(registry.sent(UpdateRequest.class)).singleElement().satisfies(update -> {
                assertThat(update.hasMetadata()).isTrue();
                assertThat(update.getMetadata().getEntriesMap()).isEmpty();
            });
        }

        @Test
        void includesAnEarlierChangeInTheRegistration() {
            registry.onRegister(request -> noLeader);
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            CompletableFuture<Void> acknowledged = registration.change(now -> now.withWeight(7));
            registry.onRegister(registry::grant);
            scheduler.advance(Duration.ofSeconds(10));
            assertThat(acknowledged).isCompleted();
            List<RegisterRequest> sent = registry.sent(RegisterRequest.class);
            assertThat(sent.get(sent.size() - 1).getInstance().getWeight()).isEqualTo(7);
            assertThat(registry.sent(UpdateRequest.class)).isEmpty();
        }

        @Test
        void aChangeDuringAnIndeterminateRegistrationFollowsIt() {
            registry.onRegister(request -> lost);
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            CompletableFuture<Void> acknowledged = registration.change(now -> now.withWeight(7));
            registry.onRegister(registry::grant);
            scheduler.advance(Duration.ofSeconds(10));
            assertThat(acknowledged).isCompleted();
            assertThat(registry.sent(RegisterRequest.class))
                    .allMatch(request -> request.getInstance().getWeight() == 100);
            assertThat(registry.sent(UpdateRequest.class))
                    .extracting(UpdateRequest::getWeight)
                    .containsExactly(7);
        }

        @Test
        void aLaterRegistrationCarriesTheLatestSpec() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            registration.change(now -> now.withWeight(7));
            scheduler.advance(Duration.ofSeconds(1));
            streams.outcomes(leaseId -> leaseId == 1 ? RenewalStatus.UNKNOWN : RenewalStatus.RENEWED);
            scheduler.advance(Duration.ofSeconds(5));
            assertThat(registry.sent(RegisterRequest.class).get(1).getInstance().getWeight())
                    .isEqualTo(7);
        }

        @Test
        void retriesAnUpdateThroughAnOutage() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            registry.onUpdate(request -> lost);
            CompletableFuture<Void> acknowledged = registration.change(now -> now.withWeight(7));
            scheduler.advance(Duration.ofMinutes(10));
            assertThat(acknowledged).isNotDone();
            registry.onUpdate(request -> io.serviceregistry.proto.v1.UpdateResponse.getDefaultInstance());
            scheduler.advance(Duration.ofSeconds(6));
            assertThat(acknowledged).isCompleted();
            assertThat(registry.pendingIds()).isZero();
        }

        @Test
        void undoesAnUpdateThatMayHaveBeenApplied() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            registry.onUpdate(request -> lost);
            registration.change(
                    now -> now.withStatus(ReportedStatus.DRAINING).withWeight(7).withMetadata("k", "v"));
            scheduler.advance(Duration.ofSeconds(1));
            CompletableFuture<Void> undone = registration.change(now -> spec);
            scheduler.advance(Duration.ofSeconds(10));
            assertThat(undone).isNotDone();

            registry.onUpdate(request -> io.serviceregistry.proto.v1.UpdateResponse.getDefaultInstance());
            scheduler.advance(Duration.ofSeconds(6));

            assertThat(undone).isCompleted();
            assertThat(registry.sent(UpdateRequest.class)).last().satisfies(update -> {
                assertThat(update.getStatus()).isEqualTo(io.serviceregistry.proto.v1.ReportedStatus.REPORTED_STATUS_UP);
                assertThat(update.getWeight()).isEqualTo(100);
                assertThat(update.hasMetadata()).isTrue();
                assertThat(update.hasChecks()).isFalse();
            });
        }

        @Test
        void revertingARejectedChangeUndoesAnUpdateThatMayHaveBeenApplied() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            registry.onUpdate(request -> switch (request.getWeight()) {
                case 7 -> lost;
                case 100 -> io.serviceregistry.proto.v1.UpdateResponse.getDefaultInstance();
                default -> TestResponses.notApplied(Status.Code.INVALID_ARGUMENT, "INVALID_FIELD");
            });
            registration.change(now -> now.withWeight(7));
            scheduler.advance(Duration.ofSeconds(1));
            registration.change(now -> now.withWeight(2_000_000));
            scheduler.advance(Duration.ofMinutes(1));

            assertThat(registry.sent(UpdateRequest.class))
                    .extracting(UpdateRequest::getWeight)
                    .endsWith(7, 2_000_000, 100);
        }

        @Test
        void anUpdateThatFindsTheLeaseGoneRegistersAgain() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            registry.onUpdate(request -> TestResponses.notApplied(Status.Code.NOT_FOUND, "LEASE_UNKNOWN"));
            CompletableFuture<Void> acknowledged = registration.change(now -> now.withWeight(7));
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(acknowledged).isCompleted();
            assertThat(state(registration)).isEqualTo(new RegistrationState.Registered(2, 102));
        }

        @Test
        void isFencedIfAnUpdateFindsANewerLease() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            registry.onUpdate(request -> replaced);
            CompletableFuture<Void> acknowledged = registration.change(now -> now.withWeight(7));
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(acknowledged).isCompletedExceptionally();
            assertThat(state(registration)).isEqualTo(new RegistrationState.Fenced(1));
        }

        @Test
        void aChangeFailsAtOnceWhileFencedAndAppliesWhenTheSuccessorHasGone() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            streams.outcomes(leaseId -> leaseId == 1 ? RenewalStatus.REPLACED : RenewalStatus.RENEWED);
            existingInstance(42, 6_000, "http://10.0.0.9:8080");
            scheduler.advance(Duration.ofMinutes(1));
            CompletableFuture<Void> acknowledged = registration.change(now -> now.withWeight(7));
            scheduler.drain();
            assertThat(acknowledged).isCompletedExceptionally();

            registry.onGet(request -> TestResponses.notApplied(Status.Code.NOT_FOUND, "INSTANCE_NOT_FOUND"));
            scheduler.advance(Duration.ofSeconds(7));

            assertThat(listener.states)
                    .endsWith(new RegistrationState.Fenced(1), new RegistrationState.Registered(2, 102));
            assertThat(registry.sent(RegisterRequest.class).get(1).getInstance().getWeight())
                    .isEqualTo(7);
        }

        @Test
        void revertsARejectedChange() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            registry.onUpdate(request -> TestResponses.notApplied(Status.Code.INVALID_ARGUMENT, "INVALID_FIELD"));
            CompletableFuture<Void> acknowledged = registration.change(now -> now.withWeight(2_000_000));
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(acknowledged).isCompletedExceptionally();
            assertThat(registration.spec().weight()).isEqualTo(100);
        }
    }

    @Nested
    class Closing {

        @Test
        void deregistersByLease() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            CompletableFuture<Void> closed = registration.close(CLOSE_TIMEOUT);
            scheduler.advance(Duration.ofMillis(10));
            assertThat(closed).isCompleted();
            assertThat(registry.sent(DeregisterRequest.class))
                    .singleElement()
                    .extracting(DeregisterRequest::getLeaseId)
                    .isEqualTo(1L);
            assertThat(listener.deregistered).hasSize(1);
            scheduler.advance(Duration.ofMinutes(1));
            assertThat(streams.sent()).isEmpty();
        }

        @Test
        void doesNotWaitLongerThanItsTimeout() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            registry.delay(Duration.ofMinutes(1));
            CompletableFuture<Void> closed = registration.close(CLOSE_TIMEOUT);
            scheduler.advance(CLOSE_TIMEOUT.minusMillis(1));
            assertThat(closed).isNotDone();
            scheduler.advance(Duration.ofMillis(2));
            assertThat(closed).isCompleted();
            assertThat(state(registration)).isEqualTo(new RegistrationState.Closed());
            assertThat(listener.deregistered).isEmpty();
        }

        @Test
        void awaitsARegistrationInFlightAndDeregistersIt() {
            registry.delay(Duration.ofSeconds(1));
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofMillis(500));
            CompletableFuture<Void> closed = registration.close(CLOSE_TIMEOUT);
            scheduler.advance(Duration.ofMillis(1_600));
            assertThat(closed).isCompleted();
            assertThat(registry.sent(DeregisterRequest.class)).hasSize(1);
            assertThat(listener.states).containsExactly(new RegistrationState.Closed());
        }

        @Test
        void canLeaveTheLeaseToExpire() {
            AutoRenewedRegistration registration = start(RegistrationOptions.DEFAULT.keptOnClose());
            scheduler.advance(Duration.ofSeconds(1));
            registration.close(CLOSE_TIMEOUT);
            scheduler.advance(Duration.ofMinutes(1));
            assertThat(registry.sent(DeregisterRequest.class)).isEmpty();
            assertThat(streams.sent()).isEmpty();
            assertThat(state(registration)).isEqualTo(new RegistrationState.Closed());
        }

        @Test
        void closeIsIdempotent() {
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            registry.onDeregister(request -> DeregisterResponse.getDefaultInstance());
            registration.close(CLOSE_TIMEOUT);
            registration.close(CLOSE_TIMEOUT);
            scheduler.advance(Duration.ofMinutes(1));
            assertThat(registry.sent(DeregisterRequest.class)).hasSize(1);
        }
    }

    @Nested
    class LostOutcomes {

        private final StatusRuntimeException tooOld =
                TestResponses.indeterminate(Status.Code.FAILED_PRECONDITION, "REQUEST_TOO_OLD");

        @Test
        void registersIfAbsentWhenTheInstanceIsNotFound() {
            rejectFirstAsTooOld();
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(registry.sent(RegisterRequest.class).get(1).getIfAbsent())
                    .isTrue();
            assertThat(state(registration)).isInstanceOf(RegistrationState.Registered.class);
        }

        @Test
        void adoptsTheRegistrationIfItWasApplied() {
            rejectFirstAsTooOld();
            existingInstance(42, 6_000, "http://10.0.0.7:8080");
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(state(registration)).isEqualTo(new RegistrationState.Registered(42, 77));
            assertThat(streams.sent().get(0).leaseIds()).containsExactly(42L);
        }

        @Test
        void isFencedByALaterRegistration() {
            rejectFirstAsTooOld();
            existingInstance(42, 6_000, "http://10.0.0.9:8080");
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofMinutes(1));
            assertThat(state(registration)).isInstanceOf(RegistrationState.Fenced.class);
            assertThat(registry.sent(RegisterRequest.class)).hasSize(1);
        }

        @Test
        void replacesAnEarlierRegistrationConditionally() {
            rejectFirstAsTooOld();
            existingInstance(42, 4_000, "http://10.0.0.9:8080");
            AutoRenewedRegistration registration = start();
            scheduler.advance(Duration.ofSeconds(1));
            assertThat(registry.sent(RegisterRequest.class).get(1).getPreviousLeaseId())
                    .isEqualTo(42);
            assertThat(state(registration)).isInstanceOf(RegistrationState.Registered.class);
        }

        private void rejectFirstAsTooOld() {
            registry.onRegister(
                    request -> request.getRequestId().getSequence() == 1 ? tooOld : registry.grant(request));
        }
    }

    private void existingInstance(long leaseId, long registeredAtMillis, String uri) {
        Instance.Builder instance = Instance.newBuilder()
                .setLeaseId(leaseId)
                .setRegisteredRevision(77)
                .setRegisteredAtMillis(registeredAtMillis);
        instance.getSpecBuilder().addEndpointsBuilder().setUri(uri);
        registry.onGet(request ->
                GetInstanceResponse.newBuilder().setInstance(instance).build());
    }

    private AutoRenewedRegistration start() {
        return start(RegistrationOptions.DEFAULT);
    }

    private AutoRenewedRegistration start(RegistrationOptions options) {
        AutoRenewedRegistration registration =
                new AutoRenewedRegistration(spec, options.withListener(listener), environment);
        registration.start();
        return registration;
    }

    private static RegistrationState state(AutoRenewedRegistration registration) {
        return registration.state().current();
    }

    private final class RecordingListener implements RegistrationListener {
        final List<RegistrationState> states = new ArrayList<>();
        final List<Long> changedAtNanos = new ArrayList<>();
        final List<Long> recovered = new ArrayList<>();
        final List<Long> deregistered = new ArrayList<>();

        @Override
        public void stateChanged(RegistrationState previous, RegistrationState current) {
            states.add(current);
            changedAtNanos.add(scheduler.nowNanos());
        }

        @Override
        public void recovered(long leaseId) {
            recovered.add(leaseId);
        }

        @Override
        public void deregistered(long revision) {
            deregistered.add(revision);
        }
    }
}
