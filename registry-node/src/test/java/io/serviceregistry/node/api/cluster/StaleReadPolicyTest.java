package io.serviceregistry.node.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.state.DeleteNamespace;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.LocalLogReader;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class StaleReadPolicyTest {
    private static final long COMMITTED_INDEX = 7;
    private static final Permissions PAY_PERMISSIONS = rights("token:pay", Grant.NEVER);

    private final List<LogEntry> tail = new ArrayList<>();
    private final ManualClock clock = new ManualClock();
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3").becomeFollower(null, 1);
    private final ViewPublisher views = new ViewPublisher(new CatalogView(StateImage.empty()), Runnable::run);
    private final StaleReadPolicy stale =
            new StaleReadPolicy(new Log(), consensus, views, Duration.ofSeconds(1), clock, Runnable::run);

    @Test
    void anOrdinaryRestartServesNoStaleData() {
        applyUpTo(COMMITTED_INDEX);
        advanceSeconds(3);
        assertThat(stale.areServed()).isFalse();

        consensus.becomeFollower("n2", 1);
        advanceSeconds(60);
        assertThat(stale.areServed()).isFalse();
    }

    @Test
    void servesStaleReadsUntilALeaderIsKnown() {
        applyUpTo(COMMITTED_INDEX);
        advanceSeconds(5);
        assertThat(stale.areServed()).isTrue();

        consensus.becomeFollower("n2", 2);
        assertThat(stale.areServed()).isFalse();
    }

    @Test
    void distrustsStateAndGrantsUntilTheCommittedLogIsReplayed() {
        applyUpTo(COMMITTED_INDEX - 1);
        advanceSeconds(60);

        assertThat(stale.areServed()).isFalse();
        assertThat(stale.mayBeRevoked(PAY_PERMISSIONS)).isTrue();
    }

    @Test
    void distrustsOnlyGrantsThatUnappliedEntriesChange() {
        applyUpTo(COMMITTED_INDEX);
        append(0, new RevokeGrant("token:pay"));
        append(0, AuthFixtures.grant("shop"));
        append(500, new Barrier());
        advanceSeconds(1);

        assertThat(List.of(PAY_PERMISSIONS, rights("token:shop", Grant.NEVER), rights("token:brief", 500)))
                .allMatch(stale::mayBeRevoked);
        assertThat(List.of(rights("token:other", 501), new Permissions(true, List.of())))
                .noneMatch(stale::mayBeRevoked);
    }

    @Test
    void distrustsTheGrantsThatAnUnappliedDeletionOfANamespaceChanges() {
        applyUpTo(COMMITTED_INDEX);
        append(0, new DeleteNamespace("default", false));
        advanceSeconds(1);

        Grant reader = new Grant("jwt:ana", List.of(AuthFixtures.rule(AccessVerb.DISCOVER, "*")), "", Grant.NEVER, "");
        assertThat(stale.mayBeRevoked(new Permissions(false, List.of(reader)))).isTrue();
        assertThat(stale.mayBeRevoked(PAY_PERMISSIONS)).isFalse();
    }

    @Test
    void considersEntriesAppendedAfterStartup() {
        applyUpTo(COMMITTED_INDEX);
        advanceSeconds(5);
        append(0, new SetClosed(true));
        advanceSeconds(1);

        assertThat(stale.mayBeRevoked(new Permissions(true, List.of()))).isTrue();
    }

    private void applyUpTo(long index) {
        RegistryState state = new RegistryState(StateImage.empty());
        state.skipTo(1, index);
        views.publish(new CatalogView(state.image()));
    }

    private void append(long timeMillis, Command command) {
        tail.add(new LogEntry(1, timeMillis, List.of(LoggedCommand.internal(command))));
    }

    private void advanceSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            stale.tick();
        }
    }

    private static Permissions rights(String who, long expiresAtMillis) {
        return new Permissions(false, List.of(new Grant(who, List.of(AccessRule.EVERYTHING), "", expiresAtMillis, "")));
    }

    private final class Log implements LocalLogReader {
        @Override
        public long committedAtStart() {
            return COMMITTED_INDEX;
        }

        @Override
        public End end() {
            return new End(1, COMMITTED_INDEX + tail.size());
        }

        @Override
        public void readAfter(long index, Consumer<LogEntry> reader) {
            tail.stream().skip(index - COMMITTED_INDEX).forEach(reader);
        }
    }
}
