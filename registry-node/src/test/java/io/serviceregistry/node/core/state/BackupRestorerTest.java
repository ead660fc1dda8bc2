package io.serviceregistry.node.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomLog;
import io.serviceregistry.node.testkit.StateInvariants;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BackupRestorerTest {
    private static final RequestId REQUEST = new RequestId("client-1", 7, 7, 1_000);

    private final StateMachineDriver old = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @Test
    void restoredStatesAreValidAndDeterministic() {
        for (int seed = 0; seed < 10; seed++) {
            RandomLog log = new RandomLog(seed);
            RegistryState state = new RegistryState(StateImage.empty());
            for (int i = 0; i < 300; i++) {
                RandomLog.LogEntry entry = log.next(state.image());
                state.beginEntry(entry.header());
                entry.commands().forEach(state::apply);
                if (i % 15 == 0) {
                    assertInvariants(state.image());
                }
            }
        }
    }

    private static void assertInvariants(StateImage backup) {
        StateImage restored = BackupRestorer.of(backup);
        StateInvariants.check(restored);
        assertThat(BackupRestorer.of(backup)).isEqualTo(restored);
        // Counters that follow the clock advance only with the new bootstrap id.
        long bump = backup.bootstrapId() == 0 ? BackupRestorer.COUNTER_BUMP : 0;
        assertThat(restored.revision()).isEqualTo(backup.revision() == 0 ? 0 : backup.revision() + bump);
        assertThat(restored.scalars().nextLeaseId()).isEqualTo(backup.scalars().nextLeaseId() + bump);
        assertThat(restored.logIndex()).isEqualTo(backup.logIndex());
        assertThat(restored.services().keySet()).isEqualTo(backup.services().keySet());
        assertThat(restored.leases().keySet())
                .containsExactlyElementsOf(backup.leases().keySet().stream()
                        .filter(id -> !backup.locks().sessions().containsKey(id))
                        .toList());
        assertThat(restored.locks().claims()).isEmpty();
        assertThat(restored.keys().entries().values())
                .containsAll(backup.keys().entries().values().stream()
                        .filter(entry -> entry.sessionId() == 0)
                        .toList());
        assertThat(restored.overrides().keySet()).isEqualTo(backup.overrides().keySet());
        assertThat(restored.requests())
                .map(CompletedRequest::key)
                .isEqualTo(backup.requests().stream().map(CompletedRequest::key).toList());
        backup.services()
                .forEach((key, service) -> service.instances().forEach((id, before) -> {
                    Instance after = Objects.requireNonNull(
                            service(restored, service).instances().get(id));
                    assertThat(withAges(after.spec(), restored)).isEqualTo(withAges(before.spec(), backup));
                    assertThat(after.expired()).isEqualTo(before.expired());
                    Lease lease = Objects.requireNonNull(restored.leases().get(before.leaseId()));
                    if (!before.expired() && before.spec().ttlMillis() != InstanceSpec.NO_TTL) {
                        assertThat(lease.deadlineMillis()).isEqualTo(restored.timeMillis() + lease.ttlMillis());
                    }
                }));
    }

    private static Service service(StateImage image, Service like) {
        return Objects.requireNonNull(image.services().get(like.key()));
    }

    @Test
    void existingLeasesStayValidAndNewLeaseIdsAreBumped() {
        LeaseExpiryCandidate lease = old.register("payments/a");
        old.advance(10_000); // most of the lease's TTL
        RegistryState restored = restored();
        CommandOutcome.Renewed renewed = (CommandOutcome.Renewed) apply(restored, null, Fixtures.renew(lease.id()));
        assertThat(renewed.unknown()).isEmpty();
        assertThat(renewed.replaced()).isEmpty();
        CommandOutcome registered = apply(restored, null, Fixtures.register("payments/b"));
        assertThat(((CommandOutcome.Registered) registered).leaseId()).isGreaterThan(BackupRestorer.COUNTER_BUMP);
    }

    @Test
    void aRetryGetsTheStoredOutcome() {
        CommandOutcome before =
                old.request(REQUEST, Fixtures.register("payments/a")).result().outcome();
        RegistryState restored = restored();
        assertThat(apply(restored, REQUEST, Fixtures.register("payments/a"))).isEqualTo(before);
    }

    @Test
    void rejectsAnUnknownRequestIssuedToTheOldCluster() {
        RegistryState restored = restored();
        // Issued after the backup, so it may have taken effect in the old cluster.
        RequestId later = new RequestId("client-1", 9, 9, old.timeMillis() + 3_600_000);
        assertThat(apply(restored, later, Fixtures.register("payments/a")))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.REQUEST_TOO_OLD, 0));
        RequestId made = new RequestId("client-1", 10, 10, restored.image().timeMillis());
        assertThat(apply(restored, made, Fixtures.register("payments/a")))
                .isInstanceOf(CommandOutcome.Registered.class);
    }

    @Test
    void aClientThatRegisteredAfterTheBackupCanReclaimItsInstance() {
        LeaseExpiryCandidate known = old.register("payments/a");
        StateImage backup = old.image();
        LeaseExpiryCandidate lost =
                old.register("payments/a"); // re-registered after the backup, fencing the first lease
        RegistryState restored = new RegistryState(BackupRestorer.of(backup));
        CommandOutcome.Renewed unknown = (CommandOutcome.Renewed) apply(restored, null, Fixtures.renew(lost.id()));
        assertThat(unknown.unknown()).containsExactly(lost.id());
        CommandOutcome again = apply(restored, null, Fixtures.registerAgain("payments/a", lost.id()));
        assertThat(again).isInstanceOf(CommandOutcome.Registered.class);
        CommandOutcome.Renewed fenced = (CommandOutcome.Renewed) apply(restored, null, Fixtures.renew(known.id()));
        assertThat(fenced.replaced()).containsExactly(known.id());
    }

    private RegistryState restored() {
        return new RegistryState(BackupRestorer.of(old.image()));
    }

    private static CommandOutcome apply(RegistryState state, @Nullable RequestId request, Command command) {
        StateImage.Scalars now = state.image().scalars();
        state.beginEntry(new LogEntryHeader(now.term() + 1, now.logIndex() + 1, now.term() + 1, now.timeMillis() + 10));
        return state.apply(new LoggedCommand(request, LoggedCommand.NO_LIMIT, command))
                .result()
                .outcome();
    }

    /** Returns the spec with each health check's timestamp replaced by its age. */
    private static InstanceSpec withAges(InstanceSpec spec, StateImage image) {
        return spec.withChecks(spec.checks().stream()
                .map(check -> check.isBasic() ? check : check.withSince(image.timeMillis() - check.sinceMillis()))
                .toList());
    }
}
