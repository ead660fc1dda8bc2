package io.serviceregistry.node.core.lease.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.kernel.IdempotencyTable;
import io.serviceregistry.node.core.kernel.PersistentIdMap;
import io.serviceregistry.node.core.kernel.StateMachineKernel;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.ExpiryPolicy;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.lease.LeaseOwner;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pcollections.TreePMap;

/** Tests the expiry policies with owners that are not instances, on a kernel that has no catalog. */
class LeaseDomainTest {
    private static final long TTL_MILLIS = 500;
    private static final long POLICY_REVISION = 7;

    private final ApplyContext context = new ApplyContext(1, 0, 0, 0, 0, ClusterSettings.DEFAULT, FeatureLevel.NEWEST);
    private final LeaseTable table = new LeaseTable(1, 0, PersistentIdMap.empty(), TreePMap.empty());
    private final LeaseDomain leases = new LeaseDomain(context, table, () -> POLICY_REVISION, 0, 1);
    private final StateMachineKernel kernel =
            new StateMachineKernel(context, new IdempotencyTable(TreePMap.empty()), command -> null, leases);
    private final Sessions sessions = new Sessions();

    LeaseDomainTest() {
        leases.registerOwner(Session.class, sessions);
    }

    @Test
    void aFinalLeaseIsRemovedWhenItExpiresDespiteSelfPreservation() {
        long id = grant(ExpiryPolicy.FINAL);
        sessions.preserved = true;
        expireAt(TTL_MILLIS - 1, id);
        assertThat(sessions.removed).isEmpty();

        expireAt(TTL_MILLIS, id);

        assertThat(sessions.removed).containsExactly(id);
        assertThat(renew(id).unknown()).containsExactly(id);
    }

    @Test
    void aFinalLeaseCanBeRenewedUntilItsExpiryIsApplied() {
        long id = grant(ExpiryPolicy.FINAL);
        kernel.beginEntry(new LogEntryHeader(1, 1, 1, TTL_MILLIS));

        assertThat(renew(id)).isEqualTo(new CommandOutcome.Renewed(List.of(), List.of(), List.of()));
        expireAt(TTL_MILLIS, id);

        assertThat(sessions.removed).isEmpty();
    }

    @Test
    void aLateRenewalIsNoRecoveryForAnOwnerThatCanOnlyBeRemoved() {
        leases.registerOwner(Session.class, lease -> {});
        long id = grant(ExpiryPolicy.FINAL);
        kernel.beginEntry(new LogEntryHeader(1, 1, 1, TTL_MILLIS));

        assertThat(renew(id).recovered()).isEmpty();
    }

    @Test
    void aRenewalThatWasAuthorizedBeforeThePermissionsChangedRenewsNothing() {
        long[] ids = {grant(ExpiryPolicy.FINAL)};

        assertThat(apply(new RenewLeases(ids, POLICY_REVISION)))
                .isEqualTo(CommandOutcome.rejected(RejectionReason.PERMISSION_CHANGED));
        assertThat(table.leases().values()).extracting(Lease::renewals).containsExactly(0L);

        apply(new RenewLeases(ids, POLICY_REVISION + 1));
        assertThat(table.leases().values()).extracting(Lease::renewals).containsExactly(1L);
    }

    @ParameterizedTest
    @EnumSource(names = {"REVIVABLE", "PRESERVABLE"})
    void aLateRenewalRevivesALeaseDuringItsRemovalDelay(ExpiryPolicy policy) {
        long id = grant(policy);
        expireAt(TTL_MILLIS, id);
        assertThat(sessions.expired).containsExactly(id);

        assertThat(renew(id).recovered()).containsExactly(id);
        assertThat(sessions.expired).isEmpty();
    }

    @Test
    void selfPreservationRetainsOnlyAPreservableLease() {
        long revivable = grant(ExpiryPolicy.REVIVABLE);
        long preservable = grant(ExpiryPolicy.PRESERVABLE);
        sessions.preserved = true;

        expireAt(2 * TTL_MILLIS, revivable);
        expireAt(2 * TTL_MILLIS, preservable);

        assertThat(sessions.removed).containsExactly(revivable);
        assertThat(table.leases().keySet()).containsExactly(preservable);
    }

    private long grant(ExpiryPolicy policy) {
        return table.grant(new Session(policy), TTL_MILLIS, context.timeMillis())
                .id();
    }

    private void expireAt(long timeMillis, long id) {
        kernel.beginEntry(new LogEntryHeader(1, context.logIndex() + 1, 1, timeMillis));
        apply(new ExpireLeases(1, List.of(new LeaseExpiryCandidate(id, 0))));
    }

    private CommandOutcome.Renewed renew(long id) {
        return (CommandOutcome.Renewed) apply(new RenewLeases(new long[] {id}));
    }

    private CommandOutcome apply(Command command) {
        return kernel.apply(LoggedCommand.internal(command), new ArrayList<>()).outcome();
    }

    private record Session(ExpiryPolicy expiryPolicy) implements LeaseOwner {
        @Override
        public long heapBytes() {
            return 0;
        }

        @Override
        public RequiredPermission renewalPermission() {
            return RequiredPermission.ANY_GRANT;
        }

        @Override
        public void addTo(Fingerprint fingerprint) {
            fingerprint.add(expiryPolicy.name());
        }
    }

    /** Owners with a removal delay of one TTL. */
    private final class Sessions implements LeaseOwnerHandler {
        private final List<Long> expired = new ArrayList<>();
        private final List<Long> removed = new ArrayList<>();
        private boolean preserved;

        @Override
        public void onExpired(Lease lease) {
            expired.add(lease.id());
        }

        @Override
        public boolean isExpired(Lease lease) {
            return expired.contains(lease.id());
        }

        @Override
        public void onRevived(Lease lease) {
            expired.remove(Long.valueOf(lease.id()));
        }

        @Override
        public boolean isRemovable(Lease lease) {
            return lease.deadlineMillis() + TTL_MILLIS <= context.timeMillis();
        }

        @Override
        public boolean isPreserved(Lease lease) {
            return preserved;
        }

        @Override
        public void onRemoved(Lease lease) {
            removed.add(lease.id());
        }
    }
}
