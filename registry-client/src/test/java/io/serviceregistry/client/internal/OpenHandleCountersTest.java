package io.serviceregistry.client.internal;

import static io.serviceregistry.client.testkit.TestWatchResponses.snapshot;
import static io.serviceregistry.client.testkit.TestWatchResponses.synced;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.serviceregistry.client.ClientStats.Registrations;
import io.serviceregistry.client.ClientStats.Views;
import io.serviceregistry.client.ClientStats.Watches;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.ConnectionGate;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.lease.AutoRenewedRegistration;
import io.serviceregistry.client.internal.lease.LeaseRenewer;
import io.serviceregistry.client.internal.lease.RegistrationDependencies;
import io.serviceregistry.client.internal.view.LiveServiceView;
import io.serviceregistry.client.internal.watch.ReconnectingWatch;
import io.serviceregistry.client.internal.watch.WatchDependencies;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeRegistrationRpcs;
import io.serviceregistry.client.testkit.FakeRenewalStreams;
import io.serviceregistry.client.testkit.FakeRenewalStreams.Behavior;
import io.serviceregistry.client.testkit.FakeWatchStreams;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.proto.v1.EmptyReason;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the counts of open registrations, watches and views, with fake nodes in virtual time. */
@SuppressWarnings("FutureReturnValueIgnored") // only the effect of close() on the counts matters
class OpenHandleCountersTest {

    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final SplittableRandom random = new SplittableRandom(ClientTestSeeds.seed());
    private final Backoff backoff = new Backoff(Duration.ofMillis(200), INTERVAL, random);
    private final ListenerNotifier notifier = new ListenerNotifier(Runnable::run, Runnable::run);

    @Test
    void countsRegistrationsByState() {
        FakeRegistrationRpcs registry = new FakeRegistrationRpcs(scheduler);
        FakeRenewalStreams nodes = new FakeRenewalStreams(scheduler);
        LeaseRenewer renewer = new LeaseRenewer(scheduler, nodes, () -> List.of("a"), random);
        nodes.deliverTo(renewer);
        RegistrationDependencies environment =
                new RegistrationDependencies(scheduler, registry, renewer, backoff, () -> Instant.EPOCH, notifier);
        List<AutoRenewedRegistration> all = new ArrayList<>();
        for (String id : List.of("i-1", "i-2")) {
            AutoRenewedRegistration registration = new AutoRenewedRegistration(
                    InstanceSpec.of("default/payments", id, "http://10.0.0.7:8080")
                            .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(9))),
                    RegistrationOptions.DEFAULT,
                    environment);
            registration.start();
            all.add(registration);
        }
        assertThat(OpenHandleCounters.registrations(all, renewer.counts()))
                .isEqualTo(new Registrations(2, 0, 0, 0, 0, 0, 0, 0));
        scheduler.advance(INTERVAL);
        assertThat(OpenHandleCounters.registrations(all, renewer.counts()))
                .isEqualTo(new Registrations(0, 2, 0, 0, 0, 0, 0, 0));
        nodes.behavior("a", Behavior.HANGS);
        scheduler.advance(INTERVAL);
        assertThat(OpenHandleCounters.registrations(all, renewer.counts()))
                .isEqualTo(new Registrations(0, 0, 2, 0, 0, 0, 0, 0));
        all.get(0).close(INTERVAL);
        scheduler.advance(INTERVAL);
        assertThat(OpenHandleCounters.registrations(all, renewer.counts()))
                .isEqualTo(new Registrations(0, 0, 1, 0, 0, 1, 0, 0));
    }

    @Test
    void countsViewsByStateAndSourceAndReportsTheOldestAge() {
        FakeWatchStreams toOne = new FakeWatchStreams();
        FakeWatchStreams toTwo = new FakeWatchStreams();
        List<LiveServiceView> all = List.of(
                view(ViewQuery.of("default/payments"), toOne),
                view(ViewQuery.of("default/payments").withFallback("http://10.0.0.7:8080"), toTwo));
        assertThat(OpenHandleCounters.views(all)).isEqualTo(new Views(2, 0, 0, 1, 0, 0, 0, 1, null));

        follow(toOne, "cluster", 7);
        scheduler.advance(Duration.ofSeconds(3));
        follow(toTwo, "cluster", 7);
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(OpenHandleCounters.views(all)).isEqualTo(new Views(0, 2, 0, 0, 2, 0, 0, 0, Duration.ofSeconds(4)));

        toOne.last().failWith(Status.UNAVAILABLE.asRuntimeException());
        scheduler.advance(INTERVAL);
        assertThat(OpenHandleCounters.views(all))
                .as("the disconnected view ages")
                .isEqualTo(new Views(1, 1, 0, 0, 2, 0, 0, 0, Duration.ofSeconds(9)));

        toOne.last().send(synced("another cluster", 9, EmptyReason.EMPTY_REASON_UNSPECIFIED));
        assertThat(OpenHandleCounters.views(all))
                .as("the age counts from the request until a bookmark updates it")
                .isEqualTo(new Views(0, 2, 0, 0, 1, 1, 0, 0, Duration.ofSeconds(9)));

        toTwo.last().failWith(TestResponses.notApplied(Status.Code.INVALID_ARGUMENT, "INVALID_FIELD"));
        all.get(0).close();
        scheduler.drain();
        assertThat(OpenHandleCounters.views(all)).isEqualTo(new Views(0, 0, 1, 0, 1, 0, 0, 0, Duration.ofSeconds(9)));
    }

    @Test
    void countsOpenWatchesByState() {
        FakeWatchStreams nodes = new FakeWatchStreams();
        LiveServiceView view = view(ViewQuery.of("default/payments"), nodes);
        List<ReconnectingWatch> all = List.of(view.watch());
        assertThat(OpenHandleCounters.watches(all)).isEqualTo(new Watches(1, 0));
        follow(nodes, "cluster", 7);
        assertThat(OpenHandleCounters.watches(all)).isEqualTo(new Watches(0, 1));
        view.close();
        scheduler.drain();
        assertThat(OpenHandleCounters.watches(all)).isEqualTo(new Watches(0, 0));
    }

    private LiveServiceView view(ViewQuery query, FakeWatchStreams streams) {
        WatchDependencies watches = new WatchDependencies(
                scheduler,
                streams,
                new NodeSelector(List.of("a", "b"), new Random(ClientTestSeeds.seed())),
                backoff,
                () -> Instant.EPOCH,
                ended -> {},
                () -> 0,
                () -> {},
                ConnectionGate.OPEN);
        LiveServiceView view = new LiveServiceView(
                        query,
                        ClusterChoice.DEFAULT,
                        new LiveServiceView.Environment(
                                scheduler, () -> watches, notifier, () -> Instant.EPOCH, List.of("a:7400")))
                .start();
        scheduler.drain();
        return view;
    }

    private static void follow(FakeWatchStreams streams, String clusterId, long revision) {
        streams.last().send(snapshot("i-1"));
        streams.last().send(synced(clusterId, revision, EmptyReason.EMPTY_REASON_UNSPECIFIED));
    }
}
