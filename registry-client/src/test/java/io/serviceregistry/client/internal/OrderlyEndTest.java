package io.serviceregistry.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistrationListener;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.News;
import io.serviceregistry.client.internal.lease.KeptRegistration;
import io.serviceregistry.client.internal.lease.LeaseKeeper;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.Seeds;
import io.serviceregistry.client.testkit.SimCalls;
import io.serviceregistry.client.testkit.SimStreams;
import io.serviceregistry.proto.v1.DeregisterRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Simulates JVM shutdown in virtual time. The application's hooks run while the client's hook waits. */
@SuppressWarnings("FutureReturnValueIgnored") // only the requests that are sent matter
class OrderlyEndTest {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final SimCalls registry = new SimCalls(scheduler);
    private final SimStreams streams = new SimStreams(scheduler);
    private final SplittableRandom random = new SplittableRandom(Seeds.seed());
    private final LeaseKeeper keeper = new LeaseKeeper(scheduler, streams, () -> List.of("a"), random);
    private final List<KeptRegistration> registrations = new ArrayList<>();
    private Runnable ownHook = () -> {};
    private final OrderlyEnd end = new OrderlyEnd("test", registrations, CLOSE_TIMEOUT, (future, time) -> {
        ownHook.run();
        scheduler.advance(time);
        return future.isDone();
    });

    OrderlyEndTest() {
        streams.deliverTo(keeper);
    }

    @Test
    void whatIsStillRegisteredIsDeregistered() {
        register(RegistrationOptions.DEFAULT);
        register(new RegistrationOptions(false, true, new RegistrationListener() {}));
        end.leave();
        assertThat(deregistered()).containsExactly(1L, 2L);
    }

    @Test
    void whatIsToBeKeptIsLeftAlone() {
        KeptRegistration closedByItself = register(RegistrationOptions.DEFAULT.keptOnExit());
        KeptRegistration lapses = register(RegistrationOptions.DEFAULT.keptOnClose());
        end.leave();
        assertThat(deregistered()).isEmpty();
        assertThat(List.of(closedByItself, lapses))
                .allSatisfy(
                        each -> assertThat(each.state().current()).isInstanceOf(RegistrationState.Registered.class));
    }

    @Test
    void whoClosesByHisOwnHookIsDeregisteredOnce() {
        KeptRegistration registration = register(RegistrationOptions.DEFAULT);
        ownHook = () -> registration.close(CLOSE_TIMEOUT);
        end.leave();
        assertThat(deregistered()).containsExactly(1L);
    }

    @Test
    void whoBeginsToDrainStaysUntilHeHasFinished() {
        KeptRegistration registration = register(RegistrationOptions.DEFAULT);
        ownHook = () -> registration.change(spec -> spec.withStatus(ReportedStatus.DRAINING));
        end.leave();
        assertThat(deregistered()).isEmpty();
        registration.close(CLOSE_TIMEOUT);
        scheduler.advance(CLOSE_TIMEOUT);
        assertThat(deregistered()).containsExactly(1L);
    }

    @Test
    void whoHadDrainedBeforeIsDeregistered() {
        KeptRegistration registration = register(RegistrationOptions.DEFAULT);
        registration.change(spec -> spec.withStatus(ReportedStatus.DRAINING));
        scheduler.advance(Duration.ofSeconds(1));
        end.leave();
        assertThat(deregistered()).containsExactly(1L);
    }

    @Test
    void aRegistryThatIsAwayDoesNotHoldTheJvmUp() {
        register(RegistrationOptions.DEFAULT);
        registry.delay(Duration.ofHours(1));
        long begun = scheduler.nowNanos();
        end.leave();
        assertThat(Duration.ofNanos(scheduler.nowNanos() - begun))
                .isLessThanOrEqualTo(OrderlyEnd.FIRST_SAY.plus(CLOSE_TIMEOUT).plusSeconds(1));
    }

    private KeptRegistration register(RegistrationOptions options) {
        KeptRegistration registration = new KeptRegistration(
                InstanceSpec.of("payments", "i-" + registrations.size(), "http://10.0.0.7:8080"),
                options,
                new KeptRegistration.Environment(
                        scheduler,
                        registry,
                        keeper,
                        new Backoff(new Backoff.Bounds(Duration.ofMillis(200), Duration.ofSeconds(5)), random),
                        () -> Instant.EPOCH,
                        new News(Runnable::run, Runnable::run)));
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
