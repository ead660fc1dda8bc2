package io.serviceregistry.node.api.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.error.NotFreshEnoughException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.error.WrongClusterException;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FederationOperationsTest {
    private static final ReadConsistencyParameters LOCAL = ReadConsistencyParameters.LOCAL;

    private final ManualClock clock = new ManualClock();
    private final RecordedCluster east = new RecordedCluster("east");
    private final RecordedCluster west = new RecordedCluster("west").register("orders/w-1");
    private final FederatedNode node = new FederatedNode(east, clock);

    @Test
    void aMirrorThatWasNeverSynchronizedIsNotReady() {
        assertThat(read("west", LOCAL))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(NotServingException.class)
                .withMessageContaining("not yet synchronized");
    }

    @Test
    void aMirrorOfUnknownAgeIsServedUnlessTheAgeIsLimited() {
        node.mirror("west").replace(new RecordedCluster("west").view(), "west");

        assertThat(read("west", LOCAL).join().isAgeUnknown()).isTrue();
        assertThatThrownBy(read("west", new ReadConsistencyParameters(Level.LOCAL, 0, 60_000))::join)
                .hasCauseInstanceOf(NotFreshEnoughException.class)
                .hasMessageContaining("mirror of west");
    }

    @Test
    void atLeastWaitsForTheRevisionOfTheRemoteAlsoIfItChangedNothing() {
        node.load("west", west);
        west.skipRevision();
        CompletableFuture<AuthorizedReadView> read =
                read("west", new ReadConsistencyParameters(Level.AT_LEAST, west.revision(), 0));
        assertThat(read).isNotDone();

        node.follow("west", west);
        node.sendBookmarks();

        assertThat(read).isCompletedWithValueMatching(from -> from.state().revision() == west.revision());
    }

    @Test
    void linearizableReadsAreRejected() {
        assertThatThrownBy(() -> read("west", ReadConsistencyParameters.LINEARIZABLE))
                .hasMessageContaining("LOCAL or AT_LEAST");
    }

    @Test
    void onlyAnAuthorizedCallerLearnsWhetherAClusterExists() {
        node.load("west", west);
        assertThatThrownBy(read("mars", LOCAL)::join).hasCauseInstanceOf(ClusterNotMirroredException.class);

        east.apply(new SetClosed(true));

        for (String cluster : List.of("west", "north", "mars")) {
            assertThatThrownBy(read(cluster, LOCAL)::join).hasCauseInstanceOf(AuthorizationException.class);
            assertThatThrownBy(() -> FederatedWatcher.of(cluster).open(node))
                    .hasCauseInstanceOf(AuthorizationException.class);
        }
    }

    @Test
    void aNamespaceWithAnotherHomeIsReadFromItsMirror() {
        east.apply(new SetRemote(FederatedNode.remote("west", List.of("default")), false));
        assertThatThrownBy(() -> failover(LOCAL, 1)).hasCauseInstanceOf(NotServingException.class);
        node.load("west", west);

        assertThat(read("", LOCAL).join().origin().remoteName()).isEqualTo("west");
        assertThat(failover(LOCAL, 1)).isEqualTo("west");
        assertThatThrownBy(read("east", LOCAL)::join).hasCauseInstanceOf(WrongClusterException.class);

        node.connect();
        assertThatThrownBy(() -> failover(LOCAL, 1)).hasCauseInstanceOf(WrongClusterException.class);
    }

    @Test
    void failoverSkipsClustersThatAreOlderThanRequested() {
        east.register("orders/e-1");
        node.load("west", west);
        node.localAgeMillis = 5_000;
        ReadConsistencyParameters recent = new ReadConsistencyParameters(Level.LOCAL, 0, 1_000);

        assertThat(failover(LOCAL, 1)).isEmpty();
        assertThat(failover(recent, 1)).isEqualTo("west");
        clock.jump(Duration.ofSeconds(2));
        assertThatThrownBy(() -> failover(recent, 1)).hasCauseInstanceOf(NotFreshEnoughException.class);
    }

    @Test
    void theCachedCountOfALargeServiceFollowsItsChanges() {
        for (int i = 0; i < 10; i++) {
            east.register("orders/e-" + i);
            west.register("orders/w-" + i);
        }
        node.load("west", west);
        assertThat(failover(LOCAL, 10)).isEmpty();

        east.apply(Fixtures.override("orders/e-0", DeclaredInstanceStatus.DRAINING));

        assertThat(failover(LOCAL, 10)).isEqualTo("west");
    }

    private CompletableFuture<AuthorizedReadView> read(String cluster, ReadConsistencyParameters read) {
        return node.federation
                .discovery(cluster, "default")
                .discover(FederatedNode.ANONYMOUS, FederatedNode.orders(read))
                .thenApply(DiscoveryOperations.ServiceResult::from);
    }

    private String failover(ReadConsistencyParameters read, int minHealthy) {
        return node.federation
                .discoverWithFailover(FederatedNode.ANONYMOUS, FederatedNode.orders(read), minHealthy)
                .join()
                .from()
                .origin()
                .remoteName();
    }
}
