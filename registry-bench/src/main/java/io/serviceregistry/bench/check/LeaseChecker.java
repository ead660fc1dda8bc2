package io.serviceregistry.bench.check;

import io.serviceregistry.bench.history.Op;
import io.serviceregistry.bench.model.Change;
import io.serviceregistry.bench.model.Effect;
import io.serviceregistry.bench.model.InstanceName;
import io.serviceregistry.bench.model.Model;
import io.serviceregistry.bench.model.Place;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.Instance;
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
import java.util.TreeMap;

/**
 * Checks that leases expire neither early nor late: in registry time according to the Raft log, and in real time according to the client
 * history.
 *
 * <p>Expiries are taken from the model, which matches the nodes as long as {@link WitnessChecker} finds no wrong read. The last renewal of
 * each lease and the grace period are tracked here independently of the model. Single-use and not thread-safe.
 */
public final class LeaseChecker implements MergedLog.Visitor {
    /**
     * Maximum delay of a lease expiry under one leader, in registry time: 1 s until the leader repeats a lost proposal, 1 s for a new
     * leader to find the due leases, and 0.5 s for replication rounds.
     */
    public static final long MAX_LATENESS_MILLIS = 2_500;

    /** Additional expiry delay allowed per leader change, because a new leader must first find the due leases. */
    private static final long PER_LEADER_MILLIS = 1_000;

    private static final int MAX_VIOLATIONS = 100;
    private static final long STEP_MILLIS = 2; // registry time is rounded to milliseconds at both ends

    private static final class Life {
        private final String name;
        private final long ttlMillis;
        private long renewedMillis;

        private Life(String name, long ttlMillis, long renewedMillis) {
            this.name = name;
            this.ttlMillis = ttlMillis;
            this.renewedMillis = renewedMillis;
        }
    }

    /** A lease expiry found in the log, which is checked against real time after the replay. */
    private record Lapse(long leaseId, String name, long ttlMillis, Place place) {}

    private final List<Op> operations;
    private final Map<Long, Life> lives = new HashMap<>();
    private final List<Lapse> lapses = new ArrayList<>();
    private final List<Long> lateness = new ArrayList<>();
    private final List<Long> begunMillis = new ArrayList<>();
    private final List<Violation> violations = new ArrayList<>();
    private long graceMillis;
    private long graceUntilMillis;
    private long renewals;
    private int granted;

    /** Creates a checker for the leases of a history, and checks lease fencing immediately. */
    public LeaseChecker(List<Op> operations) {
        this.operations = operations;
        checkFencing();
    }

    @Override
    public void begin(Model model) {
        graceMillis = model.graceMillis();
        graceUntilMillis = model.graceUntilMillis();
        // A snapshot stores only the deadline of a lease, so the time of the last renewal is derived from it.
        for (LeaseRecord lease : model.leases()) {
            if (lease.hasDeadlineMillis()) {
                lives.put(
                        lease.getLeaseId(),
                        new Life(
                                lease.getKey().getInstanceId(),
                                lease.getTtlMillis(),
                                lease.getDeadlineMillis() - lease.getTtlMillis()));
            }
        }
    }

    @Override
    public void after(ExportedEntry entry, List<Effect> effects, Model model) {
        for (Effect effect : effects) {
            if (effect.executed()) {
                follow(effect, entry.getTerm(), model.nowMillis());
            }
        }
    }

    private void follow(Effect effect, long term, long nowMillis) {
        LoggedCommand command = effect.command();
        if (command.hasBeginTerm() && command.getBeginTerm().getProposerTerm() == term) {
            graceUntilMillis = nowMillis + graceMillis;
            begunMillis.add(nowMillis);
        } else if (command.hasAdoptSettings()) {
            graceMillis = command.getAdoptSettings().getSettings().getGraceMillis();
        } else if (command.hasRegister() && effect.outcome().hasRegisteredLeaseId()) {
            granted++;
            lives.put(
                    effect.outcome().getRegisteredLeaseId(),
                    new Life(
                            effect.changes().get(0).name().toString(),
                            command.getRegister().getSpec().getTtlMillis(),
                            nowMillis));
        } else if (effect.outcome().hasRenewed()) {
            long leaseId = 0;
            for (long delta : command.getRenew().getLeaseIdDeltasList()) {
                leaseId += delta;
                Life life = lives.get(leaseId);
                if (life != null) {
                    life.renewedMillis = nowMillis;
                    renewals++;
                }
            }
        }
        for (Change change : effect.changes()) {
            if (isLapse(change)) {
                lapsed(change.before().map(Instance::getLeaseId).orElse(0L), effect.place(), nowMillis);
            }
        }
    }

    private static boolean isLapse(Change change) {
        boolean was = change.before()
                .filter(before -> before.getStatus() == EffectiveStatus.EFFECTIVE_STATUS_LAPSED)
                .isPresent();
        return !was
                && (change.reason() == ChangeReason.CHANGE_REASON_LAPSED
                        || change.reason() == ChangeReason.CHANGE_REASON_EXPIRED);
    }

    private void lapsed(long leaseId, Place place, long nowMillis) {
        Life life = lives.get(leaseId);
        if (life == null) {
            violated("NoEarlyExpiry", "lease " + leaseId + " expired at " + place + ", but was never granted");
            return;
        }
        long deadline = life.renewedMillis + life.ttlMillis;
        long due = Math.max(deadline, Math.min(graceUntilMillis, deadline + life.ttlMillis));
        if (life.ttlMillis == 0 || nowMillis < due) {
            violated(
                    "NoEarlyExpiry",
                    "lease " + leaseId + " of " + life.name + ", last renewed at " + life.renewedMillis
                            + " ms of registry time with a TTL of " + life.ttlMillis + ", expired at " + nowMillis
                            + " (expected: at " + due + " or later), entry " + place);
            return;
        }
        late(leaseId, life, due, nowMillis);
        lapses.add(new Lapse(leaseId, life.name, life.ttlMillis, place));
    }

    private void late(long leaseId, Life life, long dueMillis, long nowMillis) {
        lateness.add(nowMillis - dueMillis);
        if (nowMillis - dueMillis > maxLateness(dueMillis)) {
            violated(
                    "EventualExpiry",
                    "lease " + leaseId + " of " + life.name + " expired " + (nowMillis - dueMillis)
                            + " ms of registry time late (expected: at most " + maxLateness(dueMillis) + ')');
        }
    }

    private long maxLateness(long dueMillis) {
        long leaders = begunMillis.stream().filter(begun -> begun >= dueMillis).count();
        return MAX_LATENESS_MILLIS + leaders * PER_LEADER_MILLIS;
    }

    /** Runs the final checks on the model that the replay produced, and returns all violations. */
    public List<Violation> end(Model model) {
        for (LeaseRecord lease : model.leases()) {
            boolean lapsed = model.find(InstanceName.of(lease.getKey()))
                    .filter(instance -> instance.getStatus() == EffectiveStatus.EFFECTIVE_STATUS_LAPSED)
                    .isPresent();
            long due = model.lapsesAtMillis(lease);
            long overdue = lapsed ? 0 : model.nowMillis() - due;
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
        NavigableMap<Place, Long> seen = firstSeen();
        Map<Long, NavigableMap<Place, Long>> renewed = new HashMap<>();
        for (Op op : operations) {
            if (op.isGranted() && op.response() instanceof RegisterResponse registered) {
                renewed.computeIfAbsent(registered.getLeaseId(), lease -> new TreeMap<>())
                        .put(WitnessChecker.place(op), op.callNanos());
            } else if (op.isGranted() && op.response() instanceof RenewResponse renewals) {
                for (Renewal one : renewals.getRenewalsList()) {
                    if (isAlive(one)) {
                        renewed.computeIfAbsent(one.getLeaseId(), lease -> new TreeMap<>())
                                .merge(WitnessChecker.place(op), op.callNanos(), Math::max);
                    }
                }
            }
        }
        for (Lapse lapse : lapses) {
            var last = renewed.getOrDefault(lapse.leaseId(), new TreeMap<>()).lowerEntry(lapse.place());
            var evidence = seen.ceilingEntry(lapse.place());
            if (last != null
                    && evidence != null
                    && evidence.getValue() - last.getValue() < (lapse.ttlMillis() - STEP_MILLIS) * 1_000_000) {
                violated(
                        "NoEarlyExpiry",
                        "lease " + lapse.leaseId() + " of " + lapse.name() + " was observed as expired "
                                + (evidence.getValue() - last.getValue()) / 1_000_000
                                + " ms of real time after a renewal was sent, with a TTL of "
                                + lapse.ttlMillis());
            }
        }
    }

    /** Maps each log position in a response to the earliest time at which a client received that position or a later one. */
    private NavigableMap<Place, Long> firstSeen() {
        NavigableMap<Place, Long> returns = new TreeMap<>();
        operations.stream()
                .filter(Op::isOk)
                .forEach(op -> returns.merge(WitnessChecker.place(op), op.returnNanos(), Math::min));
        long earliest = Long.MAX_VALUE;
        for (var entry : returns.descendingMap().entrySet()) {
            earliest = Math.min(earliest, entry.getValue());
            entry.setValue(earliest);
        }
        return returns;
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
        Map<Long, InstanceName> holders = new HashMap<>();
        Map<InstanceName, List<Grant>> grants = new HashMap<>();
        List<Op> registered = operations.stream()
                .filter(op -> op.isGranted() && op.kind() == Op.Kind.REGISTER)
                .sorted(Comparator.comparingLong(Op::returnNanos))
                .toList();
        List<Op> byCall = operations.stream()
                .filter(Op::isGranted)
                .sorted(Comparator.comparingLong(Op::callNanos))
                .toList();
        for (Op op : registered) {
            InstanceName name = InstanceName.of(op.register().getInstance().getKey());
            long leaseId = ((RegisterResponse) op.response()).getLeaseId();
            if (holders.put(leaseId, name) != null) {
                violated("FencedAfterReplacement", "lease " + leaseId + " was granted twice, to " + name);
            }
            grants.computeIfAbsent(name, none -> new ArrayList<>()).add(new Grant(op.returnNanos(), leaseId));
        }
        int from = 0;
        long newest = 0;
        for (Op op : byCall) {
            for (; from < registered.size() && registered.get(from).returnNanos() < op.callNanos(); from++) {
                newest = Math.max(
                        newest, ((RegisterResponse) registered.get(from).response()).getLeaseId());
            }
            if (op.response() instanceof RegisterResponse response && response.getLeaseId() < newest) {
                violated(
                        "FencedAfterReplacement",
                        op.describe() + ": lease " + response.getLeaseId() + " was granted after " + newest);
            }
            for (long leaseId : used(op)) {
                InstanceName name = holders.get(leaseId);
                if (name != null) {
                    grants.getOrDefault(name, List.of()).stream()
                            .filter(grant -> grant.leaseId() > leaseId && grant.returnNanos() < op.callNanos())
                            .findFirst()
                            .ifPresent(grant -> violated(
                                    "FencedAfterReplacement",
                                    op.describe() + ": lease " + leaseId + " was accepted although " + grant.leaseId()
                                            + " had been granted before"));
                }
            }
        }
    }

    private static List<Long> used(Op op) {
        return switch (op.kind()) {
            case RENEW ->
                ((RenewResponse) op.response())
                        .getRenewalsList().stream()
                                .filter(LeaseChecker::isAlive)
                                .map(Renewal::getLeaseId)
                                .toList();
            case UPDATE -> List.of(op.update().getLeaseId());
            case DEREGISTER -> List.of(op.deregister().getLeaseId());
            default -> List.of();
        };
    }

    /** Returns the number of leases granted in the log. */
    public int granted() {
        return granted;
    }

    /** Returns the number of lease renewals in the log. */
    public long renewals() {
        return renewals;
    }

    /** Returns the delay of each lease expiry in milliseconds of registry time, in ascending order. */
    public List<Long> lateness() {
        return lateness.stream().sorted().toList();
    }

    private void violated(String promise, String what) {
        if (violations.size() < MAX_VIOLATIONS) {
            violations.add(new Violation(promise, what));
        }
    }
}
