package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.bench.robustness.model.ModelCommandResult;
import io.serviceregistry.bench.robustness.model.ModelInstanceChange;
import io.serviceregistry.bench.robustness.model.ModelInstanceKey;
import io.serviceregistry.bench.robustness.model.ModelLogPosition;
import io.serviceregistry.bench.robustness.model.RegistryModel;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.OpenSessionResponse;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.Renewal;
import io.serviceregistry.proto.v1.RenewalStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that leases expire neither early nor late: in registry time according to the Raft log, and in real time according to the client
 * history.
 *
 * <p>Expiries are taken from the model, which matches the nodes as long as {@link ResponseOrderChecker} finds no wrong read. The last renewal of
 * each lease and the grace period are tracked here independently of the model. Single-use and not thread-safe.
 */
public final class LeaseExpiryChecker implements MergedRaftLog.Visitor {
    /**
     * Maximum delay of a lease expiry under one leader, in registry time: 1 s until the leader repeats a lost proposal, 1 s for a new
     * leader to find the due leases, and 0.5 s for replication rounds.
     */
    public static final long MAX_LATENESS_MILLIS = 2_500;

    /** Additional expiry delay allowed per leader change, because a new leader must first find the due leases. */
    private static final long PER_LEADER_MILLIS = 1_000;

    private static final String SESSION = "a session";
    private static final int MAX_VIOLATIONS = 100;
    private static final long ROUNDING_MILLIS = 2; // registry time is rounded to milliseconds at both ends

    private record LeaseState(String name, long ttlMillis, long renewedMillis) {}

    /** A lease expiry found in the log, which is checked against real time after the replay. */
    private record Expiry(long leaseId, String name, long ttlMillis, ModelLogPosition place) {}

    private final List<HistoryOp> operations;
    private final Map<Long, LeaseState> leases = new HashMap<>();
    private final List<Expiry> expiries = new ArrayList<>();
    private final List<Long> lateness = new ArrayList<>();
    private final List<Long> termStartsMillis = new ArrayList<>();
    private final List<GuaranteeViolation> violations = new ArrayList<>();
    private long graceMillis;
    private long graceUntilMillis;
    private long renewals;
    private int granted;

    /** Creates a checker for the leases of a history, and checks lease fencing immediately. */
    public LeaseExpiryChecker(List<HistoryOp> operations) {
        this.operations = operations;
        checkFencing();
    }

    @Override
    public void begin(RegistryModel model) {
        graceMillis = model.graceMillis();
        graceUntilMillis = model.graceUntilMillis();
        // A snapshot stores only the deadline of a lease, so the time of the last renewal is derived from it.
        for (LeaseRecord lease : model.leases()) {
            if (lease.hasDeadlineMillis()) {
                String name = lease.hasSession() ? SESSION : lease.getKey().getInstanceId();
                long ttl = lease.getTtlMillis();
                leases.put(lease.getLeaseId(), new LeaseState(name, ttl, lease.getDeadlineMillis() - ttl));
            }
        }
    }

    @Override
    public void after(ExportedEntry entry, List<ModelCommandResult> effects, RegistryModel model) {
        for (ModelCommandResult effect : effects) {
            if (effect.executed()) {
                track(effect, entry.getTerm(), model.nowMillis());
            }
        }
    }

    private void track(ModelCommandResult effect, long term, long nowMillis) {
        LoggedCommand command = effect.command();
        if (command.hasBeginTerm() && command.getBeginTerm().getProposerTerm() == term) {
            graceUntilMillis = nowMillis + graceMillis;
            termStartsMillis.add(nowMillis);
        } else if (command.hasAdoptSettings()) {
            graceMillis = command.getAdoptSettings().getSettings().getGraceMillis();
        } else if (command.hasRegister() && effect.outcome().hasRegisteredLeaseId()) {
            granted++;
            String name = ModelInstanceKey.of(command.getRegister().getSpec().getKey())
                    .toString();
            long ttl = command.getRegister().getSpec().getTtlMillis();
            leases.put(effect.outcome().getRegisteredLeaseId(), new LeaseState(name, ttl, nowMillis));
        } else if (command.hasOpenSession() && effect.outcome().hasRegisteredLeaseId()) {
            granted++;
            leases.put(
                    effect.outcome().getRegisteredLeaseId(),
                    new LeaseState(SESSION, command.getOpenSession().getTtlMillis(), nowMillis));
        } else if (command.hasExpire()) {
            effect.locks().endedSessions().forEach(id -> expired(id, effect.position(), nowMillis));
        } else if (effect.outcome().hasRenewed()) {
            for (long leaseId : ResponseOrderChecker.renewedLeases(command)) {
                LeaseState tracked = leases.get(leaseId);
                if (tracked != null
                        && !effect.outcome().getRenewed().getUnknownList().contains(leaseId)) {
                    leases.put(leaseId, new LeaseState(tracked.name, tracked.ttlMillis, nowMillis));
                    renewals++;
                }
            }
        }
        for (ModelInstanceChange change : effect.changes()) {
            if (isExpiry(change)) {
                expired(change.before().map(Instance::getLeaseId).orElse(0L), effect.position(), nowMillis);
            }
        }
    }

    private static boolean isExpiry(ModelInstanceChange change) {
        boolean was = isExpired(change.before());
        return !was
                && (change.reason() == ChangeReason.CHANGE_REASON_LAPSED
                        || change.reason() == ChangeReason.CHANGE_REASON_EXPIRED);
    }

    private static boolean isExpired(Optional<Instance> instance) {
        return instance.isPresent() && instance.get().getStatus() == EffectiveStatus.EFFECTIVE_STATUS_LAPSED;
    }

    private void expired(long leaseId, ModelLogPosition place, long nowMillis) {
        LeaseState tracked = leases.get(leaseId);
        if (tracked == null) {
            violated("NoEarlyExpiry", "lease " + leaseId + " expired at " + place + ", but was never granted");
            return;
        }
        long deadline = tracked.renewedMillis + tracked.ttlMillis;
        long due = Math.max(deadline, Math.min(graceUntilMillis, deadline + tracked.ttlMillis));
        if (tracked.ttlMillis == 0 || nowMillis < due) {
            violated(
                    "NoEarlyExpiry",
                    "lease " + leaseId + " of " + tracked.name + ", last renewed at " + tracked.renewedMillis
                            + " ms of registry time with a TTL of " + tracked.ttlMillis + ", expired at " + nowMillis
                            + " (expected: at " + due + " or later), entry " + place);
            return;
        }
        lateness.add(nowMillis - due);
        if (nowMillis - due > maxLateness(due)) {
            violated(
                    "EventualExpiry",
                    "lease " + leaseId + " of " + tracked.name + " expired " + (nowMillis - due)
                            + " ms of registry time late (expected: at most " + maxLateness(due) + ')');
        }
        expiries.add(new Expiry(leaseId, tracked.name, tracked.ttlMillis, place));
    }

    private long maxLateness(long dueMillis) {
        long leaders =
                termStartsMillis.stream().filter(begun -> begun >= dueMillis).count();
        return MAX_LATENESS_MILLIS + leaders * PER_LEADER_MILLIS;
    }

    /** Runs the final checks on the model that the replay produced, and returns all violations. */
    public List<GuaranteeViolation> finish(RegistryModel model) {
        for (LeaseRecord lease : model.leases()) {
            boolean expired = lease.hasKey() && isExpired(model.find(ModelInstanceKey.of(lease.getKey())));
            long due = model.expiresAtMillis(lease);
            long overdue = expired ? 0 : model.nowMillis() - due;
            if (lease.hasDeadlineMillis() && overdue > maxLateness(due)) {
                violated(
                        "EventualExpiry",
                        "lease " + lease.getLeaseId() + " is overdue by " + overdue
                                + " ms of registry time at the end");
            }
        }
        checkRealTime();
        return violations;
    }

    /** Checks that no client observed a lease expiry less than one TTL of real time after the last preceding renewal was sent. */
    private void checkRealTime() {
        NavigableMap<ModelLogPosition, Long> seen = firstSeen();
        Map<Long, NavigableMap<ModelLogPosition, Long>> renewed = new HashMap<>();
        for (HistoryOp op : operations) {
            long grantedId = grantedLease(op);
            if (grantedId != 0) {
                renewed.computeIfAbsent(grantedId, lease -> new TreeMap<>())
                        .put(ResponseOrderChecker.position(op), op.callNanos());
            } else if (op.isSuccess() && op.response() instanceof RenewResponse renewals) {
                for (Renewal one : renewals.getRenewalsList()) {
                    if (isAlive(one)) {
                        renewed.computeIfAbsent(one.getLeaseId(), lease -> new TreeMap<>())
                                .merge(ResponseOrderChecker.position(op), op.callNanos(), Math::max);
                    }
                }
            }
        }
        for (Expiry expiry : expiries) {
            var last = renewed.getOrDefault(expiry.leaseId(), new TreeMap<>()).lowerEntry(expiry.place());
            var evidence = seen.ceilingEntry(expiry.place());
            if (last != null
                    && evidence != null
                    && evidence.getValue() - last.getValue() < (expiry.ttlMillis() - ROUNDING_MILLIS) * 1_000_000) {
                violated(
                        "NoEarlyExpiry",
                        "lease " + expiry.leaseId() + " of " + expiry.name() + " was observed as expired "
                                + (evidence.getValue() - last.getValue()) / 1_000_000
                                + " ms of real time after a renewal was sent, with a TTL of "
                                + expiry.ttlMillis());
            }
        }
    }

    /** Maps each log position in a response to the earliest time at which a client received that position or a later one. */
    private NavigableMap<ModelLogPosition, Long> firstSeen() {
        NavigableMap<ModelLogPosition, Long> returns = new TreeMap<>();
        operations.stream()
                .filter(HistoryOp::isOk)
                .forEach(op -> returns.merge(ResponseOrderChecker.position(op), op.returnNanos(), Math::min));
        long earliest = Long.MAX_VALUE;
        for (var entry : returns.descendingMap().entrySet()) {
            earliest = Math.min(earliest, entry.getValue());
            entry.setValue(earliest);
        }
        return returns;
    }

    /** Returns the id of the lease that an operation was granted, or 0. */
    private static long grantedLease(HistoryOp op) {
        return switch (op.kind()) {
            case REGISTER -> ((RegisterResponse) op.response()).getLeaseId();
            case OPEN_SESSION ->
                ((OpenSessionResponse) op.response()).getSession().getId();
            default -> 0;
        };
    }

    private static boolean isAlive(Renewal renewal) {
        return renewal.getStatus() == RenewalStatus.RENEWAL_STATUS_RENEWED
                || renewal.getStatus() == RenewalStatus.RENEWAL_STATUS_RECOVERED;
    }

    private record Grant(long returnNanos, long leaseId) {}

    /**
     * Checks lease fencing: lease ids increase in real time, and once a registration is acknowledged, no older lease of that instance is
     * accepted.
     */
    private void checkFencing() {
        Map<Long, ModelInstanceKey> instanceByLease = new HashMap<>();
        Map<ModelInstanceKey, List<Grant>> grants = new HashMap<>();
        List<HistoryOp> registered = operations.stream()
                .filter(op -> op.isSuccess() && op.kind() == HistoryOp.Kind.REGISTER)
                .sorted(Comparator.comparingLong(HistoryOp::returnNanos))
                .toList();
        List<HistoryOp> byCall = operations.stream()
                .filter(HistoryOp::isSuccess)
                .sorted(Comparator.comparingLong(HistoryOp::callNanos))
                .toList();
        for (HistoryOp op : registered) {
            var name = ModelInstanceKey.of(op.register().getInstance().getKey());
            long leaseId = ((RegisterResponse) op.response()).getLeaseId();
            if (instanceByLease.put(leaseId, name) != null) {
                violated("FencedAfterReplacement", "lease " + leaseId + " was granted twice, to " + name);
            }
            grants.computeIfAbsent(name, none -> new ArrayList<>()).add(new Grant(op.returnNanos(), leaseId));
        }
        int from = 0;
        long newest = 0;
        for (HistoryOp op : byCall) {
            for (; from < registered.size() && registered.get(from).returnNanos() < op.callNanos(); from++) {
                newest = Math.max(
                        newest, ((RegisterResponse) registered.get(from).response()).getLeaseId());
            }
            if (op.response() instanceof RegisterResponse response && response.getLeaseId() < newest) {
                violated(
                        "FencedAfterReplacement",
                        op.describe() + ": lease " + response.getLeaseId() + " was granted after " + newest);
            }
            for (long leaseId : acceptedLeases(op)) {
                for (Grant grant : grants.getOrDefault(instanceByLease.get(leaseId), List.of())) {
                    if (grant.leaseId() > leaseId && grant.returnNanos() < op.callNanos()) {
                        String what = " was accepted although " + grant.leaseId() + " had been granted before";
                        violated("FencedAfterReplacement", op.describe() + ": lease " + leaseId + what);
                        break;
                    }
                }
            }
        }
    }

    private static List<Long> acceptedLeases(HistoryOp op) {
        return switch (op.kind()) {
            case RENEW ->
                ((RenewResponse) op.response())
                        .getRenewalsList().stream()
                                .filter(LeaseExpiryChecker::isAlive)
                                .map(Renewal::getLeaseId)
                                .toList();
            case UPDATE -> List.of(op.update().getLeaseId());
            case DEREGISTER -> List.of(op.deregister().getLeaseId());
            default -> List.of();
        };
    }

    public int granted() {
        return granted;
    }

    public long renewals() {
        return renewals;
    }

    /** Returns the delay of each lease expiry in milliseconds of registry time, in ascending order. */
    public List<Long> lateness() {
        return lateness.stream().sorted().toList();
    }

    private void violated(String promise, String what) {
        if (violations.size() < MAX_VIOLATIONS) {
            violations.add(new GuaranteeViolation(promise, what));
        }
    }
}
