package io.serviceregistry.node.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the bootstrap id keeps lease ids, fencing tokens and key revisions rising from one cluster to the next. */
class BootstrapIdProposerTest {
    private static final QualifiedName NAME = new QualifiedName("default", "a");

    private final ManualClock clock = clockOnDay(20_000);

    @ParameterizedTest
    @ValueSource(ints = {0, 16, 17, 35, 36, 1_000})
    void theSecondRestoreOfABackupContinuesAboveTheFirst(int minutesAfterBootstrap) {
        StateImage backup = run(StateImage.empty());
        clock.advance(Duration.ofMinutes(minutesAfterBootstrap));

        assertSecondRestoreIsAboveTheFirst(backup);
    }

    @Test
    void anOlderBackupContinuesAboveTheRestoresOfNewerOnes() {
        StateImage oldest = run(StateImage.empty());
        StateImage newest = run(BackupRestorer.of(run(BackupRestorer.of(oldest))));

        StateImage last = run(BackupRestorer.of(oldest));

        assertThat(last.bootstrapId())
                .isGreaterThan(newest.locks().revision())
                .isGreaterThan(newest.keys().revision());
        assertThat(last.revision()).isGreaterThan(newest.revision());
    }

    @Test
    void theSameHoldsForTheBackupOfAClusterThatWasJustRestoredItself() {
        StateImage backup = run(StateImage.empty());
        for (int i = 0; i < 5; i++) {
            backup = run(BackupRestorer.of(backup));
            assertSecondRestoreIsAboveTheFirst(backup);
        }
    }

    @Test
    void theIdIsTheWallTimeInANewClusterAndAfterTheRestoreOfAnOlderOne() {
        StateImage backup = run(StateImage.empty());
        assertThat(backup.bootstrapId() / 1_000).isEqualTo(clock.wallMillis());

        clock.advance(Duration.ofMinutes(36));

        assertThat(run(BackupRestorer.of(backup)).bootstrapId() / 1_000).isEqualTo(clock.wallMillis());
    }

    @Test
    void countersRiseIfTheClockOfTheRestoredClusterIsFarBehind() {
        StateImage backup = run(StateImage.empty());

        StateImage restored = run(BackupRestorer.of(backup), clockOnDay(19_000));

        assertThat(restored.bootstrapId())
                .isGreaterThanOrEqualTo(backup.locks().revision() + BackupRestorer.COUNTER_BUMP);
    }

    private void assertSecondRestoreIsAboveTheFirst(StateImage backup) {
        StateImage first = run(BackupRestorer.of(backup));
        StateImage second = run(BackupRestorer.of(backup));

        assertThat(first.bootstrapId()).isGreaterThan(backup.locks().revision());
        assertThat(second.bootstrapId())
                .isGreaterThan(first.locks().revision())
                .isGreaterThan(first.keys().revision())
                .isGreaterThan(first.scalars().nextLeaseId());
    }

    private StateImage run(StateImage initial) {
        return run(initial, clock);
    }

    /** Bootstraps a cluster a second from now, acquires a lock and writes a key. Returns the final state. */
    private static StateImage run(StateImage initial, ManualClock clock) {
        clock.advance(Duration.ofSeconds(1));
        RegistryState state = new RegistryState(initial);
        state.beginEntry(new LogEntryHeader(1, initial.logIndex() + 1, 1, 0));
        apply(state, new RaiseFeatureLevel(1, FeatureLevel.NEWEST));
        new BootstrapIdProposer(clock)
                .dueCommands(new CatalogView(state.image()), 0)
                .forEach(command -> apply(state, command));
        long session = state.image().scalars().nextLeaseId();
        apply(state, new OpenSession(SessionSpec.of(NAME, 0)));
        apply(state, new AcquireLock(NAME, session, "", false));
        apply(state, new KeyTransaction("default", List.of(KeyOperation.of(KeyOperation.Type.PUT, "a", 0))));
        return state.image();
    }

    private static ManualClock clockOnDay(int day) {
        ManualClock clock = new ManualClock();
        clock.advance(Duration.ofDays(day));
        return clock;
    }

    private static void apply(RegistryState state, Command command) {
        state.apply(LoggedCommand.internal(command));
    }
}
