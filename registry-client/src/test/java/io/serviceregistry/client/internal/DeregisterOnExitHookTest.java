package io.serviceregistry.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistrationListener;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.lease.AutoRenewedRegistration;
import io.serviceregistry.client.internal.lease.LeaseRenewer;
import io.serviceregistry.client.internal.lease.RegistrationDependencies;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeRegistrationRpcs;
import io.serviceregistry.client.testkit.FakeRenewalStreams;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.proto.v1.DeregisterRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Simulates JVM shutdown in virtual time. The application's hooks run while the client's hook waits. */
@SuppressWarnings("FutureReturnValueIgnored") // only the requests that are sent matter
class DeregisterOnExitHookTest {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeRegistrationRpcs registry = new FakeRegistrationRpcs(scheduler);
    private final FakeRenewalStreams streams = new FakeRenewalStreams(scheduler);
    private final SplittableRandom random = new SplittableRandom(ClientTestSeeds.seed());
    private final LeaseRenewer renewer = new LeaseRenewer(scheduler, streams, () -> List.of("a"), random);
    private final List<AutoRenewedRegistration> registrations = new ArrayList<>();
    private Runnable applicationHook = () -> {};
    private final DeregisterOnExitHook hook =
            new DeregisterOnExitHook("test", registrations, CLOSE_TIMEOUT, (future, time) -> {
                applicationHook.run();
                scheduler.advance(time);
                return future.isDone();
            });

    DeregisterOnExitHookTest() {
        streams.deliverTo(renewer);
    }

    @Test
    void deregistersRemainingInstances() {
        register(RegistrationOptions.DEFAULT);
        register(new RegistrationOptions(false, true, new RegistrationListener() {}));
        hook.deregisterAll();
        assertThat(deregistered()).containsExactly(1L, 2L);
    }

    @Test
    void skipsRegistrationsThatOptedOut() {
        AutoRenewedRegistration closedByItself = register(RegistrationOptions.DEFAULT.keptOnExit());
        AutoRenewedRegistration lapses = register(RegistrationOptions.DEFAULT.keptOnClose());
        hook.deregisterAll();
        assertThat(deregistered()).isEmpty();
        assertThat(List.of(closedByItself, lapses))
                .allSatisfy(
                        each -> assertThat(each.state().current()).isInstanceOf(RegistrationState.Registered.class));
    }

    @Test
    void deregistersOnceIfAnApplicationHookCloses() {
        AutoRenewedRegistration registration = register(RegistrationOptions.DEFAULT);
        applicationHook = () -> registration.close(CLOSE_TIMEOUT);
        hook.deregisterAll();
        assertThat(deregistered()).containsExactly(1L);
    }

    @Test
    void leavesAnInstanceThatStartsDrainingToTheApplication() {
        AutoRenewedRegistration registration = register(RegistrationOptions.DEFAULT);
        applicationHook = () -> registration.changeStatus(ReportedStatus.DRAINING, true);
        hook.deregisterAll();
        assertThat(deregistered()).isEmpty();
        registration.close(CLOSE_TIMEOUT);
        scheduler.advance(CLOSE_TIMEOUT);
        assertThat(deregistered()).containsExactly(1L);
    }

    @Test
    void deregistersAnInstanceThatWasAlreadyDraining() {
        AutoRenewedRegistration registration = register(RegistrationOptions.DEFAULT);
        registration.changeStatus(ReportedStatus.DRAINING, false);
        scheduler.advance(Duration.ofSeconds(1));
        hook.deregisterAll();
        assertThat(deregistered()).containsExactly(1L);
    }

    @Test
    void unreachableRegistryDoesNotBlockJvmExit() {
        register(RegistrationOptions.DEFAULT);
        registry.delay(Duration.ofHours(1));
        long begun = scheduler.nowNanos();
        hook.deregisterAll();
        assertThat(Duration.ofNanos(scheduler.nowNanos() - begun))
                .isLessThanOrEqualTo(
                        DeregisterOnExitHook.GRACE_PERIOD.plus(CLOSE_TIMEOUT).plusSeconds(1));
    }

    private AutoRenewedRegistration register(RegistrationOptions options) {
        AutoRenewedRegistration registration = new AutoRenewedRegistration(
                InstanceSpec.of("default/payments", "i-" + registrations.size(), "http://10.0.0.7:8080"),
                options,
                new RegistrationDependencies(
                        scheduler,
                        registry,
                        renewer,
                        new Backoff(Duration.ofMillis(200), Duration.ofSeconds(5), random),
                        () -> Instant.EPOCH,
                        new ListenerNotifier(Runnable::run, Runnable::run)));
        registrations.add(registration);
        registration.start();
        scheduler.advance(Duration.ofSeconds(1));
        return registration;
    }

    private List<Long> deregistered() {
        return registry.sent(DeregisterRequest.class).stream()
                .map(DeregisterRequest::getLeaseId)
                .toList();
    }
}
