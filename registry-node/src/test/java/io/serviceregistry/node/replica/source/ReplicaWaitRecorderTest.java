package io.serviceregistry.node.replica.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.cluster.SetReplicaWait;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.proto.v1.ReplicaStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs a leader's directory and recorder on a real state machine, which alone survives a restart. */
class ReplicaWaitRecorderTest {
    private final ManualClock clock = new ManualClock();
    private final List<Suspension> suspensions = new ArrayList<>();
    private final List<Command> proposed = new ArrayList<>();
    private RegistryState state = new RegistryState(StateImage.empty());
    private ReplicaDirectory directory;
    private ReplicaWaitRecorder recorder;
    private boolean ticking;
    private long term;

    @Test
    void aVoterThatWasDownForAnHourWaitsFiveMinutesForItsReplica() {
        start();
        serve(1);
        clock.advance(Duration.ofHours(1));

        restart();

        assertThat(suspendedSecondsOf(400)).isEqualTo(300);
    }

    @Test
    void repeatedRestartsShareOneWait() {
        start();
        serve(1);

        int suspended = 0;
        for (int i = 0; i < 10; i++) {
            restart();
            suspended += suspendedSecondsOf(60);
        }

        assertThat(suspended).isBetween(300, 310);
        assertThat(ticking).isFalse();
    }

    @Test
    void aReturningReplicaRenewsTheWholeWait() {
        start();
        serve(1);
        suspendedSecondsOf(200);
        serve(1);

        restart();

        assertThat(suspendedSecondsOf(400)).isEqualTo(300);
    }

    @Test
    void aRestoredClusterWaitsForTheReplicasOfItsBackup() {
        start();
        serve(1);
        state = new RegistryState(BackupRestorer.of(state.image()));

        restart();

        assertThat(suspendedSecondsOf(400)).isEqualTo(300);
    }

    @Test
    void onlyTheFirstReportOfAReplicaIsWritten() {
        start();
        assertThat(suspendedSecondsOf(60)).isZero();

        serve(600);

        assertThat(proposed).containsExactly(new SetReplicaWait(term, 300_000));
    }

    @Test
    void aLostProposalIsRepeatedAfterASecond() {
        start();
        report();

        assertThat(recorder.dueCommands(view(), 0)).hasSize(1);
        clock.advance(Duration.ofMillis(999));
        assertThat(recorder.dueCommands(view(), 0)).isEmpty();
        clock.advance(Duration.ofMillis(1));
        assertThat(recorder.dueCommands(view(), 0)).containsExactly(new SetReplicaWait(term, 300_000));
    }

    @Test
    void aCommandFromAnEarlierTermDoesNotEndTheWait() {
        start();
        serve(1);
        restart();

        apply(new SetReplicaWait(term - 1, 0));
        restart();

        assertThat(suspendedSecondsOf(10)).isEqualTo(10);
    }

    private void start() {
        restart();
        apply(new RaiseFeatureLevel(term, FeatureLevel.NEWEST));
    }

    private void restart() {
        state = new RegistryState(state.image());
        ticking = false;
        directory = new ReplicaDirectory(0, suspensions::add, clock);
        directory.whenInUse(() -> ticking = true);
        recorder = new ReplicaWaitRecorder(directory, clock);
        recorder.beginTerm(++term, this::view);
    }

    private void serve(int seconds) {
        for (int i = 0; i < seconds; i++) {
            report();
            assertThat(suspendedSecondsOf(1)).isZero();
        }
    }

    private void report() {
        directory.onReport(
                ReplicaStatus.newBuilder()
                        .setNodeId("replica:r1")
                        .setAgeMillis(1)
                        .build(),
                List.of());
    }

    private int suspendedSecondsOf(int seconds) {
        suspensions.clear();
        for (int i = 0; i < seconds; i++) {
            if (ticking) {
                directory.tick();
            }
            for (Command command : recorder.dueCommands(view(), 0)) {
                proposed.add(command);
                apply(command);
            }
            clock.advance(Duration.ofSeconds(1));
        }
        return suspensions.size();
    }

    private void apply(Command command) {
        state.beginEntry(new LogEntryHeader(term, state.image().logIndex() + 1, term, 0));
        state.apply(LoggedCommand.internal(command));
    }

    private CatalogView view() {
        return new CatalogView(state.image());
    }
}
