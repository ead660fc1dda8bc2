package io.serviceregistry.node.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.federation.AdoptedNamespace;
import io.serviceregistry.node.core.federation.ConfirmHomes;
import io.serviceregistry.node.core.federation.RemoveRemote;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ResumeLocks;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.testkit.RemoteSamples;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryDomainTest {
    private static final QualifiedName LOCK = new QualifiedName("jobs", "a");
    private static final CommandOutcome SUSPENDED = CommandOutcome.rejected(RejectionReason.NAMESPACE_IN_USE);
    private RegistryState state = new RegistryState(StateImage.empty());

    @Test
    void theFirstWaiterGetsTheLockAfterTheWaitEvenIfTheBackupPredatesLocks() {
        state = new RegistryState(BackupRestorer.of(state.image()));
        long first = enqueue(LOCK);
        enqueue(LOCK);
        var consulLock = new KeyTransaction("jobs", List.of(KeyOperation.of(KeyOperation.Type.ACQUIRE, "k", first)));

        passSeconds(179);
        assertThat(holder(LOCK)).isZero();
        assertThat(apply(consulLock)).isInstanceOf(CommandOutcome.Rejected.class);

        passSeconds(1);
        assertThat(holder(LOCK)).isEqualTo(first);
        assertThat(apply(consulLock)).isNotInstanceOf(CommandOutcome.Rejected.class);
    }

    @Test
    void anUnreachableRemoteNeedsItsOwnOverride() {
        restoreWithRemote();
        long waiter = enqueue(LOCK);

        apply(new ResumeLocks(true, false, ""));
        assertThat(holder(LOCK)).isZero();

        apply(new ResumeLocks(false, true, ""));
        assertThat(holder(LOCK)).isEqualTo(waiter);
    }

    @Test
    void aMovedNamespaceWithDataStaysBlockedUntilItsHomeIsSet() {
        restoreWithRemote();
        QualifiedName other = new QualifiedName("other", "a");
        long blocked = enqueue(LOCK);
        long granted = enqueue(other);

        apply(new ConfirmHomes("west", List.of("jobs", "unused"), List.of()));
        assertThat(holder(LOCK)).isZero();
        assertThat(holder(other)).isEqualTo(granted);
        assertThat(state.image().federation().homeOf("unused")).isPresent();

        apply(new CloseSession("jobs", blocked));
        apply(new SetRemote(RemoteSamples.WEST.withHome("jobs"), false));
        assertThat(state.image().locks().fence().movedNamespaces()).isEmpty();
    }

    @Test
    void aNamespaceIsAdoptedUntilItReturnsToItsFormerHome() {
        restoreWithRemote();
        SetRemote moveAway = new SetRemote(RemoteSamples.WEST.withHome("jobs"), false);
        apply(moveAway);
        apply(new RemoveRemote("west"));
        assertThat(state.image().federation().adopted())
                .containsEntry("jobs", new AdoptedNamespace("jobs", RemoteSamples.WEST.addresses()));

        apply(moveAway);
        assertThat(state.image().federation().adopted()).isEmpty();
    }

    @Test
    void aNamespaceThatMovesOnKeepsItsRecord() {
        restoreWithRemote();
        apply(new RemoveRemote("west"));
        apply(new SetRemote(RemoteSamples.remote("north", "far"), false));
        assertThat(state.image().federation().adopted()).containsKey("far");

        apply(new RemoveRemote("north"));
        assertThat(state.image().federation().adopted()).containsEntry("far", new AdoptedNamespace("far", List.of()));
    }

    @Test
    void anUncertainNamespaceAllowsOnlyDeletesUntilItIsReclaimed() {
        restoreWithRemote();
        apply(new ConfirmHomes("west", List.of(), List.of("jobs")));
        long waiter = enqueue(LOCK);

        apply(new ResumeLocks(true, true, "other"));
        apply(new RemoveRemote("west"));
        assertThat(holder(LOCK)).isZero();
        assertThat(write(KeyOperation.Type.PUT, 0)).isEqualTo(SUSPENDED);
        assertThat(write(KeyOperation.Type.DELETE, 0)).isInstanceOf(CommandOutcome.Updated.class);

        apply(new ResumeLocks(false, false, "jobs"));
        assertThat(holder(LOCK)).isEqualTo(waiter);
        assertThat(write(KeyOperation.Type.PUT, 0)).isInstanceOf(CommandOutcome.Updated.class);
    }

    @Test
    void keyWritesWaitForARemoteUntilItIsDisconnected() {
        restoreWithRemote();
        long waiter = enqueue(LOCK);
        assertThat(write(KeyOperation.Type.SET, 0)).isEqualTo(SUSPENDED);
        assertThat(write(KeyOperation.Type.DELETE, 0)).isEqualTo(SUSPENDED);

        apply(new RemoveRemote("west"));
        assertThat(holder(LOCK)).isEqualTo(waiter);
        assertThat(write(KeyOperation.Type.SET, 0)).isInstanceOf(CommandOutcome.Updated.class);
    }

    @Test
    void anEphemeralKeyWaitsForEarlierHoldersOnlyIfItIsConditional() {
        state = new RegistryState(BackupRestorer.of(state.image()));
        long session = enqueue(LOCK);
        var ifAbsent = new KeyTransaction(
                "jobs",
                List.of(
                        KeyOperation.of(KeyOperation.Type.CHECK_REVISION, "leader", 0),
                        KeyOperation.of(KeyOperation.Type.PUT, "leader", session)));
        assertThat(apply(ifAbsent)).isEqualTo(new CommandOutcome.Rejected(RejectionReason.CONDITION_FAILED, 1));
        assertThat(write(KeyOperation.Type.PUT, session)).isInstanceOf(CommandOutcome.Updated.class);

        passSeconds(180);
        assertThat(apply(ifAbsent)).isInstanceOf(CommandOutcome.Updated.class);
    }

    private CommandOutcome write(KeyOperation.Type type, long session) {
        return apply(new KeyTransaction("jobs", List.of(KeyOperation.of(type, "k", session))));
    }

    private void restoreWithRemote() {
        passSeconds(1);
        apply(new RaiseFeatureLevel(1, FeatureLevel.FEDERATION));
        apply(new SetRemote(RemoteSamples.WEST, false));
        state = new RegistryState(BackupRestorer.of(state.image(), 0));
    }

    private long enqueue(QualifiedName lock) {
        long session = ((CommandOutcome.Registered) apply(new OpenSession(SessionSpec.of(lock, 0)))).leaseId();
        apply(new AcquireLock(lock, session, "", true));
        return session;
    }

    private long holder(QualifiedName lock) {
        return state.image().locks().findHolder(lock).map(LockClaim::sessionId).orElse(0L);
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            state.beginEntry(new LogEntryHeader(
                    1, state.image().logIndex() + 1, 1, state.image().timeMillis() + 1_000));
            apply(new EndDue(1));
        }
    }

    private CommandOutcome apply(Command command) {
        return state.apply(LoggedCommand.internal(command)).result().outcome();
    }
}
