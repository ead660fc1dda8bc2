package io.serviceregistry.client.internal.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.HomeRoute;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeRegistrationRpcs;
import io.serviceregistry.client.testkit.FakeRenewalStreams;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests a registration whose namespace moves to another cluster, in virtual time. */
class RegistrationHomeTest {

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeRegistrationRpcs east = new FakeRegistrationRpcs(scheduler);
    private final FakeRegistrationRpcs west = new FakeRegistrationRpcs(scheduler);
    private final RegistrationDependencies inEast = dependencies(east);
    private final RegistrationDependencies inWest = dependencies(west);
    private RegistrationDependencies home = inEast;
    private final AutoRenewedRegistration registration = new AutoRenewedRegistration(
            InstanceSpec.of("default/payments", "i-1", "http://10.0.0.7:8080"),
            RegistrationOptions.DEFAULT,
            new HomeRoute<RegistrationDependencies>() {
                @Override
                public RegistrationDependencies current() {
                    return home;
                }

                @Override
                public boolean refresh() {
                    return true;
                }
            });

    @Test
    void staysInTheOldHomeUntilItsCallersHaveMoved() {
        moveToWest();
        assertThat(west.sent(RegisterRequest.class))
                .singleElement()
                .matches(request -> request.getPreviousLeaseId() == 0);
        assertThat(inEast.renewer().size()).isOne();
        assertThat(east.sent(DeregisterRequest.class)).isEmpty();

        scheduler.advance(Duration.ofNanos(PreviousHomeLease.HANDOVER_NANOS));
        assertThat(east.sent(DeregisterRequest.class)).hasSize(1);
        assertThat(inEast.renewer().size()).isZero();
        assertThat(inWest.renewer().size()).isOne();
    }

    @Test
    void closingDeregistersFromBothClusters() {
        moveToWest();
        var closed = registration.close(Duration.ofSeconds(3));
        scheduler.advance(Duration.ofMinutes(1));
        assertThat(closed).isDone();
        assertThat(List.of(east, west))
                .allSatisfy(cluster ->
                        assertThat(cluster.sent(DeregisterRequest.class)).hasSize(1));
    }

    private void moveToWest() {
        registration.start();
        scheduler.advance(Duration.ofSeconds(1));
        home = inWest;
        registration.refreshHome();
        scheduler.advance(Duration.ofSeconds(1));
    }

    private RegistrationDependencies dependencies(FakeRegistrationRpcs calls) {
        SplittableRandom random = new SplittableRandom(ClientTestSeeds.seed());
        FakeRenewalStreams streams = new FakeRenewalStreams(scheduler);
        LeaseRenewer renewer = new LeaseRenewer(scheduler, streams, () -> List.of("a"), random);
        streams.deliverTo(renewer);
        Backoff backoff = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(5), random);
        return new RegistrationDependencies(
                scheduler,
                calls,
                renewer,
                backoff,
                InstantSource.system(),
                new ListenerNotifier(Runnable::run, Runnable::run));
    }
}
