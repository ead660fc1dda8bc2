package io.serviceregistry.client.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.serviceregistry.client.ClientStats.Leases;
import io.serviceregistry.client.ClientStats.Registrations;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeRegistrationRpcs;
import io.serviceregistry.client.testkit.FakeRenewalStreams;
import io.serviceregistry.client.testkit.FakeRenewalStreams.Behavior;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.RecordingRenewalListener;
import io.serviceregistry.client.testkit.TestResponses;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the lease counters with two fake nodes in virtual time: a 9 s TTL, renewals every 3 s, and a 1 s attempt timeout. */
@SuppressWarnings("FutureReturnValueIgnored") // only the effect of close() on the counts matters
class LeaseCountersTest {

    /** Long enough for each registration to send its first renewal, but not its second. */
    private static final Duration ONE_ROUND = Duration.ofMillis(3_500);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeRegistrationRpcs registry = new FakeRegistrationRpcs(scheduler);
    private final FakeRenewalStreams streams = new FakeRenewalStreams(scheduler);
    private final SplittableRandom random = new SplittableRandom(ClientTestSeeds.seed());
    private final LeaseRenewer renewer = new LeaseRenewer(scheduler, streams, () -> List.of("a", "b"), random);
    private final RegistrationDependencies environment = new RegistrationDependencies(
            scheduler,
            registry,
            renewer,
            new Backoff(Duration.ofMillis(200), Duration.ofSeconds(5), random),
            () -> Instant.EPOCH,
            new ListenerNotifier(Runnable::run, Runnable::run));

    LeaseCountersTest() {
        streams.deliverTo(renewer);
    }

    @Test
    void countsEveryLeaseOfABatch() {
        assertThat(leases()).isEqualTo(new Leases(0, 0, 0, 0, 0, 0, 0, 0));
        long ttlNanos = Duration.ofSeconds(9).toNanos();
        for (long leaseId = 1; leaseId <= 3; leaseId++) {
            renewer.startRenewing(
                    leaseId,
                    ClusterIdentity.UNKNOWN,
                    ttlNanos,
                    scheduler.nowNanos() - ttlNanos,
                    new RecordingRenewalListener(scheduler)); // due immediately
        }
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(streams.sent()).hasSize(1);
        assertThat(leases()).isEqualTo(new Leases(3, 3, 3, 0, 0, 0, 0, 0));
    }

    @Test
    void countsARejectedAndRetriedRenewalAsTwoSent() {
        streams.behavior("a", Behavior.RETURNS_ERROR);
        start("i-1");
        scheduler.advance(ONE_ROUND);
        assertThat(leases()).isEqualTo(new Leases(1, 2, 1, 0, 0, 0, 1, 0));
    }

    @Test
    void countsTimeoutsAndBrokenStreams() {
        streams.behavior("a", Behavior.HANGS);
        streams.behavior("b", Behavior.CONNECTION_REFUSED);
        start("i-1");
        scheduler.advance(Duration.ofMillis(4_100));
        assertThat(leases().sent()).isEqualTo(2);
        assertThat(leases().unanswered()).isEqualTo(2);
        scheduler.advance(Duration.ofSeconds(30)); // the hung stream is reset; its timeouts are not counted twice
        assertThat(leases().unanswered()).isBetween(leases().sent() - 2, leases().sent());
    }

    @Test
    void countsALateResponse() {
        streams.delay("a", Duration.ofMillis(1_500));
        streams.behavior("b", Behavior.HANGS);
        start("i-1");
        scheduler.advance(Duration.ofMillis(4_900));
        assertThat(leases()).isEqualTo(new Leases(1, 2, 1, 0, 0, 0, 0, 2));
    }

    @Test
    void countsARecoveredLease() {
        streams.outcomes(leaseId -> RenewalStatus.RECOVERED);
        start("i-1");
        scheduler.advance(ONE_ROUND);
        assertThat(leases()).isEqualTo(new Leases(1, 1, 0, 1, 0, 0, 0, 0));
    }

    @Test
    void aLostLeaseAndTheRegistrationThatFollowsCount() {
        streams.outcomes(leaseId -> leaseId == 1 ? RenewalStatus.UNKNOWN : RenewalStatus.RENEWED);
        start("i-1");
        scheduler.advance(ONE_ROUND);
        assertThat(leases().unknown()).isEqualTo(1);
        assertThat(leases().kept()).isEqualTo(1);
        assertThat(registrations()).isEqualTo(new Registrations(0, 0, 0, 0, 0, 0, 1, 1));
    }

    @Test
    void countsTerminatedRegistrationsByFinalState() {
        streams.outcomes(leaseId -> leaseId == 1 ? RenewalStatus.REPLACED : RenewalStatus.RENEWED);
        start("fenced");
        AutoRenewedRegistration closed = start("closed");
        scheduler.advance(ONE_ROUND);
        closed.close(Duration.ofSeconds(1));
        closed.close(Duration.ofSeconds(1));
        registry.onRegister(request -> TestResponses.notApplied(Status.Code.INVALID_ARGUMENT, "INVALID_FIELD"));
        start("rejected");
        scheduler.advance(ONE_ROUND);
        assertThat(registrations()).isEqualTo(new Registrations(0, 0, 0, 0, 1, 1, 0, 0));
        assertThat(leases().replaced()).isEqualTo(1);
        assertThat(leases().kept()).isZero();
    }

    private AutoRenewedRegistration start(String id) {
        InstanceSpec spec = InstanceSpec.of("default/payments", id, "http://10.0.0.7:8080")
                .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(9)));
        AutoRenewedRegistration registration =
                new AutoRenewedRegistration(spec, RegistrationOptions.DEFAULT, environment);
        registration.start();
        return registration;
    }

    private Leases leases() {
        return renewer.counts().leases();
    }

    private Registrations registrations() {
        return renewer.counts().registrations(0, 0, 0, 0);
    }
}
