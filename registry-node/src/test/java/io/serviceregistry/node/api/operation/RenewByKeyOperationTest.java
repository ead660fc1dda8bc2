package io.serviceregistry.node.api.operation;

import static io.serviceregistry.node.testkit.ErrorConditions.errorCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.CatalogSources;
import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.RequestIdGenerator;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests renewal by instance key on a node whose local view lags until the test advances it. A read barrier returns the latest state. */
class RenewByKeyOperationTest {
    private static final ApiCaller CALLER = AuthFixtures.anonymous(Duration.ofSeconds(2));
    private static final String INSTANCE = "payments/i-1";

    private final RecordingWrites log = new RecordingWrites();
    private final ViewPublisher localViews = new ViewPublisher(log.views().current(), Runnable::run);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AdmissionControl admission = AuthFixtures.open(new ManualReadiness());
    private Supplier<CompletableFuture<CatalogView>> barrier =
            () -> CompletableFuture.completedFuture(log.views().current());
    private final RenewByKeyOperation renewals = new RenewByKeyOperation(
            new DiscoveryOperations(
                    "local",
                    CatalogSources.of(
                            new ConsistentViewProvider(budget -> barrier.get(), localViews, OptionalLong::empty, timer),
                            admission)),
            new RegistrationOperations(
                    new ApiCommandSubmitter(
                            log,
                            log.views(),
                            new RequestIdGenerator("n1", new SplittableRandom(1), log.views()),
                            admission),
                    log,
                    admission,
                    AuthFixtures::unknownHost));

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void renewsALocallyKnownLeaseWithoutAReadBarrier() {
        log.change(registry -> registry.register(INSTANCE));
        catchUp();
        barrier = () -> CompletableFuture.failedFuture(new NoQuorumException("nobody is to be asked"));
        renew();
        assertThat(renewedLease()).isEqualTo(1);
    }

    @Test
    void anInstanceThatWasJustRegisteredElsewhereIsFound() {
        log.change(registry -> registry.register(INSTANCE));
        renew();
        assertThat(renewedLease()).isEqualTo(1);
    }

    @Test
    void renewsTheNewerLeaseIfTheLocalViewIsStale() {
        log.change(registry -> registry.register(INSTANCE));
        catchUp();
        log.change(registry -> registry.register(INSTANCE));
        renew();
        assertThat(renewedLease()).isEqualTo(2);
    }

    @Test
    void anInstanceThatWasRemovedAndRegisteredElsewhereIsFound() {
        log.change(registry -> registry.register(INSTANCE));
        catchUp();
        log.change(registry -> {
            registry.apply(Fixtures.deregister(INSTANCE, 0));
            registry.register(INSTANCE);
        });
        renew();
        assertThat(renewedLease()).isEqualTo(2);
    }

    @Test
    void revivesAnExpiredInstance() {
        log.change(registry -> {
            registry.register(INSTANCE);
            registry.advance(Fixtures.TTL_MILLIS);
            registry.expireAll();
            assertThat(registry.instance(INSTANCE).instance().expired()).isTrue();
        });
        catchUp();
        renew();
        log.change(registry ->
                assertThat(registry.instance(INSTANCE).instance().expired()).isFalse());
    }

    @Test
    void reportsARemovedInstanceAsNotFoundEvenWithAStaleView() {
        log.change(registry -> registry.register(INSTANCE));
        catchUp();
        log.change(registry -> registry.apply(Fixtures.deregister(INSTANCE, 0)));
        assertThatThrownBy(this::renew).cause().has(errorCode(ErrorCode.INSTANCE_NOT_FOUND));
        catchUp();
        assertThatThrownBy(this::renew).cause().has(errorCode(ErrorCode.INSTANCE_NOT_FOUND));
    }

    @Test
    void succeedsIfReRegisteredBetweenLookupAndRenewal() {
        log.change(registry -> registry.register(INSTANCE));
        barrier = () -> {
            CatalogView before = log.views().current();
            log.change(registry -> registry.register(INSTANCE));
            return CompletableFuture.completedFuture(before);
        };
        renew();
    }

    @Test
    void neverReportsNotFoundWithoutAQuorum() {
        barrier = () -> CompletableFuture.failedFuture(new NoQuorumException("no majority"));
        assertThatThrownBy(this::renew).hasCauseInstanceOf(NoQuorumException.class);
    }

    private void catchUp() {
        localViews.publish(log.views().current());
    }

    private void renew() {
        renewals.renew(CALLER, Fixtures.key(INSTANCE)).join();
    }

    private long renewedLease() {
        return ((RenewLeases) log.lastCommand()).leaseId(0);
    }
}
