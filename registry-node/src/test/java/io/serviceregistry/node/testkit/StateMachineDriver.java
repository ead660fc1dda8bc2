package io.serviceregistry.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kernel.StateMachineKernel;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.RegistryState.ApplyResult;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Drives a registry state machine one log entry at a time, with registry time controlled by the test.
 *
 * <p>After each entry, it checks the state invariants and that the reported changes match the state.
 */
public final class StateMachineDriver {
    private RegistryState state = new RegistryState(StateImage.empty());
    private final ChangeSetReplay changeReplay = new ChangeSetReplay();
    private long term = 1;
    private long logIndex;
    private @Nullable Long wallOffsetMillis;
    private List<InstanceChange> lastChanges = List.of();

    /** Returns a registry at the newest feature level, with default settings, whose first leader is past its grace period. */
    public static StateMachineDriver started() {
        return started(ClusterSettings.DEFAULT);
    }

    /** Like {@link #started()}, with the given settings. */
    public static StateMachineDriver started(ClusterSettings settings) {
        return startedAt(FeatureLevel.NEWEST, settings);
    }

    /** Like {@link #started()}, for a test of the rules of another feature level. */
    public static StateMachineDriver startedAt(int level) {
        return startedAt(level, ClusterSettings.DEFAULT);
    }

    /** Like {@link #startedAt(int)}, with the given settings. */
    public static StateMachineDriver startedAt(int level, ClusterSettings settings) {
        StateMachineDriver registry = new StateMachineDriver();
        registry.apply(new AdoptSettings(settings));
        registry.applyTogether(new BeginTerm(registry.term), new RaiseFeatureLevel(registry.term, level));
        registry.advance(settings.graceMillis() + 1_000);
        return registry;
    }

    // Applying log entries.

    /** Applies an entry with the given header and commands. */
    public List<ApplyResult> apply(LogEntryHeader header, List<LoggedCommand> commands) {
        List<ApplyResult> applied = applyUnchecked(header, commands);
        StateInvariants.check(state.image());
        return applied;
    }

    private List<ApplyResult> applyUnchecked(LogEntryHeader header, List<LoggedCommand> commands) {
        state.beginEntry(header);
        term = header.term();
        logIndex = header.logIndex();
        List<ApplyResult> applied = new ArrayList<>();
        List<InstanceChange> changes = new ArrayList<>();
        for (LoggedCommand command : commands) {
            ApplyResult one = state.apply(command);
            changeReplay.replay(one, state.image());
            ChangeSet set = one.changes();
            changes.addAll(set == null ? List.of() : set.changes());
            applied.add(one);
        }
        lastChanges = changes;
        return applied;
    }

    /** Applies the commands in one entry, without advancing registry time. */
    public List<CommandOutcome> applyTogether(Command... commands) {
        List<LoggedCommand> logged =
                List.of(commands).stream().map(LoggedCommand::internal).toList();
        return apply(nextHeader(timeMillis()), logged).stream()
                .map(applied -> applied.result().outcome())
                .toList();
    }

    /** Applies one command in its own entry, without advancing registry time. */
    public CommandOutcome apply(Command command) {
        return applyTogether(command).get(0);
    }

    /** Applies one command with a client's request id. */
    public ApplyResult request(RequestId request, Command command) {
        return request(request, LoggedCommand.NO_LIMIT, command);
    }

    /** Applies one command with a client's request id and a deadline in registry time. */
    public ApplyResult request(RequestId request, long notAfterMillis, Command command) {
        return apply(nextHeader(timeMillis()), List.of(new LoggedCommand(request, notAfterMillis, command)))
                .get(0);
    }

    /** Advances registry time by applying empty entries of at most one second each. Checks the invariants after the last one. */
    public void advance(long millis) {
        for (long left = millis; left > 0; left -= StateMachineKernel.MAX_TIME_STEP_MILLIS) {
            applyUnchecked(
                    nextHeader(timeMillis() + Math.min(left, StateMachineKernel.MAX_TIME_STEP_MILLIS)), List.of());
        }
        StateInvariants.check(state.image());
    }

    /** Returns the header of the current leader's next entry. */
    public LogEntryHeader nextHeader(long timeMillis) {
        return new LogEntryHeader(
                term, logIndex + 1, term, timeMillis, wallOffsetMillis == null ? 0 : wallOffsetMillis + timeMillis);
    }

    /** Gives all later entries a wall-clock time, which is their registry time plus an offset. */
    public void stampWallTime(long offsetMillis) {
        wallOffsetMillis = offsetMillis;
    }

    /** Simulates a leader change, including the entry that starts the new term. */
    public void changeLeader() {
        electLeaderOnly();
        apply(new BeginTerm(term));
    }

    /** Simulates the election of a new leader that has not written its first entry yet. */
    public void electLeaderOnly() {
        term++;
    }

    /** Simulates a restart from a snapshot of the current state. */
    public void restart() {
        state = new RegistryState(state.image());
    }

    // Actions of clients and of the leader.

    /** Registers the named instance, asserts success, and returns its lease. */
    public LeaseExpiryCandidate register(String path) {
        return register(Fixtures.register(path));
    }

    /** Applies a registration, asserts success, and returns its lease. */
    public LeaseExpiryCandidate register(RegisterInstance command) {
        CommandOutcome outcome = apply(command);
        assertThat(outcome).isInstanceOf(CommandOutcome.Registered.class);
        return new LeaseExpiryCandidate(((CommandOutcome.Registered) outcome).leaseId(), 0);
    }

    /** Registers "service/i-0", "service/i-1" and so on. */
    public List<LeaseExpiryCandidate> registerMany(String service, int count, long ttlMillis, long removeAfterMillis) {
        List<LeaseExpiryCandidate> refs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            refs.add(register(Fixtures.register(Fixtures.spec(service + "/i-" + i, ttlMillis, removeAfterMillis))));
        }
        return refs;
    }

    /** Renews the given leases and returns the outcome. */
    public CommandOutcome.Renewed renew(LeaseExpiryCandidate... leases) {
        long[] ids =
                List.of(leases).stream().mapToLong(LeaseExpiryCandidate::id).toArray();
        return (CommandOutcome.Renewed) apply(Fixtures.renew(ids));
    }

    /** Applies the leader's expiry command for these leases, with the renewal counts that it observed. */
    public void expire(LeaseExpiryCandidate... seen) {
        expire(List.of(seen));
    }

    /** Applies the leader's expiry command for these leases, with the renewal counts that it observed. */
    public void expire(List<LeaseExpiryCandidate> seen) {
        apply(new ExpireLeases(term, seen));
    }

    /** Applies an expiry command for all leases. The state machine expires only those that are due. */
    public void expireAll() {
        List<LeaseExpiryCandidate> seen = state.image().leases().values().stream()
                .map(lease -> new LeaseExpiryCandidate(lease.id(), lease.renewals()))
                .toList();
        expire(seen);
    }

    /** Applies the leader's command that expires due status overrides, self-preservation periods and grants. */
    public void endDue() {
        apply(new EndDue(term));
    }

    // Queries of the state.

    /** Returns the named instance, or null if it does not exist. */
    public @Nullable InstanceView find(String path) {
        return view().find(Fixtures.key(path)).orElse(null);
    }

    /** Returns the named instance, which must exist. */
    public InstanceView instance(String path) {
        return view().find(Fixtures.key(path)).orElseThrow();
    }

    /** Returns the effective status of the named instance, which must exist. */
    public EffectiveStatus status(String path) {
        return instance(path).status();
    }

    /** Returns a reference to the lease with its current renewal count. */
    public LeaseExpiryCandidate seen(LeaseExpiryCandidate lease) {
        Lease now = lease(lease);
        return new LeaseExpiryCandidate(now.id(), now.renewals());
    }

    /** Returns the referenced lease, which must exist. */
    public Lease lease(LeaseExpiryCandidate lease) {
        return view().findLease(lease.id()).orElseThrow();
    }

    /** Returns the ids of the service's instances that a query for healthy instances returns. */
    public List<String> healthy(String service) {
        return view().instancesOf(Fixtures.service(service)).stream()
                .filter(InstanceView::isOffered)
                .map(view -> view.instance().key().instanceId())
                .toList();
    }

    /** Returns true while the service is under self-preservation. */
    public boolean holds(String service) {
        return view().isPreserved(Fixtures.service(service));
    }

    /** Returns the instance changes of the last applied entry. */
    public List<InstanceChange> lastChanges() {
        return lastChanges;
    }

    /** Returns an immutable image of the current state. */
    public StateImage image() {
        return state.image();
    }

    public long digest() {
        return state.digest();
    }

    public long revision() {
        return state.image().revision();
    }

    /** Returns the current registry time. */
    public long timeMillis() {
        return state.image().timeMillis();
    }

    /** Returns the current Raft term. */
    public long term() {
        return term;
    }

    private CatalogView view() {
        return new CatalogView(state.image());
    }
}
