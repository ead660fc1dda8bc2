package io.serviceregistry.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Rights;
import io.serviceregistry.node.core.access.Rule;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.Entry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RevokeGrant;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.StoredEntries;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.testkit.Gates;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class StaleReadsTest {
    private static final long MARK = 7;
    private static final Rights OF_PAY = rights("token:pay", Grant.NEVER);

    private final List<Entry> tail = new ArrayList<>();
    private final ManualClock clock = new ManualClock();
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3").follows(null, 1);
    private final Views views = new Views(new CatalogView(StateImage.empty()), Runnable::run);
    private final StaleReads stale =
            new StaleReads(new Log(), consensus, views, Duration.ofSeconds(1), clock, Runnable::run);

    @Test
    void anOrdinaryRestartServesNoStaleData() {
        applyUpTo(MARK);
        pass(3);
        assertThat(stale.areServed()).isFalse();

        consensus.follows("n2", 1);
        pass(60);
        assertThat(stale.areServed()).isFalse();
    }

    @Test
    void aNodeWithoutALeaderServesUntilItKnowsOne() {
        applyUpTo(MARK);
        pass(5);
        assertThat(stale.areServed()).isTrue();

        consensus.follows("n2", 2);
        assertThat(stale.areServed()).isFalse();
    }

    @Test
    void aStateBelowTheMarkIsNotServedAndItsGrantsAreInDoubt() {
        applyUpTo(MARK - 1);
        pass(60);

        assertThat(stale.areServed()).isFalse();
        assertThat(stale.mayBeRevoked(OF_PAY)).isTrue();
    }

    @Test
    void theTailOfTheLogPutsOnlyTheGrantsInDoubtThatItChanges() {
        applyUpTo(MARK);
        append(0, new RevokeGrant("token:pay"));
        append(0, Gates.grant("shop"));
        append(500, new Barrier());
        pass(1);

        assertThat(List.of(OF_PAY, rights("token:shop", Grant.NEVER), rights("token:brief", 500)))
                .allMatch(stale::mayBeRevoked);
        assertThat(List.of(rights("token:other", 501), new Rights(true, List.of())))
                .noneMatch(stale::mayBeRevoked);
    }

    @Test
    void anEntryThatArrivesAfterTheStartCounts() {
        applyUpTo(MARK);
        pass(5);
        append(0, new SetClosed(true));
        pass(1);

        assertThat(stale.mayBeRevoked(new Rights(true, List.of()))).isTrue();
    }

    private void applyUpTo(long index) {
        RegistryState state = new RegistryState(StateImage.empty());
        state.skipTo(1, index);
        views.publish(new CatalogView(state.image()));
    }

    private void append(long timeMillis, Command command) {
        tail.add(new Entry(1, timeMillis, List.of(LoggedCommand.internal(command))));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            stale.tick();
        }
    }

    private static Rights rights(String who, long expiresAtMillis) {
        return new Rights(false, List.of(new Grant(who, List.of(Rule.EVERYTHING), "", expiresAtMillis, "")));
    }

    private final class Log implements StoredEntries {
        @Override
        public long committedAtStart() {
            return MARK;
        }

        @Override
        public End end() {
            return new End(1, MARK + tail.size());
        }

        @Override
        public void readAfter(long index, Consumer<Entry> reader) {
            tail.stream().skip(index - MARK).forEach(reader);
        }
    }
}
