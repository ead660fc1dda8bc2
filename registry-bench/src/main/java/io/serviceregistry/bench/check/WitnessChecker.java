package io.serviceregistry.bench.check;

import com.google.protobuf.Message;
import io.serviceregistry.bench.history.Op;
import io.serviceregistry.bench.model.Effect;
import io.serviceregistry.bench.model.InstanceName;
import io.serviceregistry.bench.model.Model;
import io.serviceregistry.bench.model.Place;
import io.serviceregistry.bench.model.ServiceName;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.Renewal;
import io.serviceregistry.proto.v1.RenewalStatus;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.ServiceSummary;
import io.serviceregistry.proto.v1.UpdateResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that the log positions in the responses form a valid linearization. Every response carries its position, so no search is needed.
 *
 * <ol>
 *   <li>Every acknowledged write is in the log at the reported position, and its result matches the model.
 *   <li>A write reported as not applied is in no node's log, and no request took effect twice.
 *   <li>Every read returns the state of the model at its position.
 *   <li>Positions respect real time: a linearizable operation is never ordered before a read or write that completed before it was called.
 *       A LOCAL read is no older than its reported age, and an AT_LEAST read has at least the requested revision.
 * </ol>
 *
 * <p>Renewals have no request id, so those reported as not applied cannot be checked. Responses that involve paging, selectors or preferred
 * zones are skipped and counted. Single-use and not thread-safe: replay the log with it, then call {@link #end}.
 */
public final class WitnessChecker implements MergedLog.Visitor {
    /** Maximum number of violations per guarantee, so that the many stale reads caused by one bug do not crowd out its lost writes. */
    private static final int MAX_VIOLATIONS = 100;

    private static final long AGE_STEP_NANOS = 1_000_000; // ages are reported in whole milliseconds

    private record RequestKey(String client, long sequence) {}

    private final List<Op> answered;
    private final List<Op> notApplied = new ArrayList<>();
    private final Map<RequestKey, List<Effect>> byRequest = new HashMap<>();
    private final Map<RequestKey, Place> unclaimed = new HashMap<>();
    private final List<Violation> violations = new ArrayList<>();
    private final Map<String, Integer> broken = new HashMap<>();
    private int next;
    private int skipped;
    private int judged;

    /** Creates a checker for the operations of a history, and checks their real-time order immediately. */
    public WitnessChecker(List<Op> operations) {
        answered = new ArrayList<>(operations.stream().filter(Op::isOk).toList());
        answered.sort(Comparator.comparingLong(op -> op.record().getLogIndex()));
        operations.stream().filter(Op::isNotApplied).forEach(notApplied::add);
        checkRealTime();
    }

    /** Returns the violations of real-time order. Needs no log, so it can be used while the nodes are still running. */
    public static List<Violation> contradictions(List<Op> operations) {
        return new WitnessChecker(operations).violations;
    }

    /** Returns the log position that the response to an operation reports. */
    static Place place(Op op) {
        return op.kind().isWrite()
                ? new Place(op.record().getLogIndex(), op.record().getCommandIndex())
                : Place.after(op.record().getLogIndex());
    }

    @Override
    public void begin(Model model) {
        for (; next < answered.size() && answered.get(next).record().getLogIndex() <= model.logIndex(); next++) {
            Op op = answered.get(next);
            if (op.kind().isWrite() || op.record().getLogIndex() < model.logIndex()) {
                skipped++; // precedes the retained log
            } else {
                judged++;
                checkRead(op, model);
            }
        }
    }

    @Override
    public void after(ExportedEntry entry, List<Effect> effects, Model model) {
        for (Effect effect : effects) {
            if (effect.command().hasRequest()) {
                byRequest
                        .computeIfAbsent(key(effect.command()), key -> new ArrayList<>(1))
                        .add(effect);
            }
        }
        for (; next < answered.size() && answered.get(next).record().getLogIndex() == entry.getIndex(); next++) {
            Op op = answered.get(next);
            judged++;
            if (op.kind().isWrite()) {
                checkWrite(op, effects);
            } else {
                checkRead(op, model);
            }
        }
    }

    /**
     * Runs the final checks after the replay, and returns the violations, at most 100 per guarantee.
     *
     * @param uncommitted the uncommitted entries, which must not contain a request that was reported as not applied either
     */
    public List<Violation> end(List<ExportedEntry> uncommitted) {
        for (; next < answered.size(); next++) {
            violated("AckedMeansDurable", answered.get(next), "is beyond the end of the log");
        }
        uncommitted.forEach(entry -> entry.getEntry().getCommandsList().stream()
                .filter(LoggedCommand::hasRequest)
                .forEach(command -> unclaimed.put(key(command), new Place(entry.getIndex(), 0))));
        for (Op op : notApplied) {
            requestId(op).map(WitnessChecker::key).ifPresent(key -> {
                if (byRequest.containsKey(key) || unclaimed.containsKey(key)) {
                    violated("HonestErrors", op, "was reported as not applied, but is in the log");
                }
            });
        }
        byRequest.forEach((key, effects) -> {
            long executed = effects.stream().filter(Effect::executed).count();
            if (executed > 1) {
                add("ExactlyOnce", key + " took effect " + executed + " times, the last one at " + last(effects));
            }
        });
        return violations;
    }

    private static Place last(List<Effect> effects) {
        return effects.get(effects.size() - 1).place();
    }

    /** Returns the number of responses that were checked against the model. */
    public int judged() {
        return judged;
    }

    /** Returns the number of responses that were skipped, because they precede the retained log or use an unsupported query option. */
    public int skipped() {
        return skipped;
    }

    private void checkWrite(Op op, List<Effect> effects) {
        int index = op.record().getCommandIndex();
        if (index >= effects.size() || !isCommandOf(op, effects.get(index).command())) {
            violated("AckedMeansDurable", op, "is not in the log at the reported position");
            return;
        }
        Effect effect = effects.get(index);
        if (!effect.told().place().equals(effect.place())) {
            violated("ExactlyOnce", op, "reports the position of a retry; the first attempt is at " + effect.told());
        }
        if (effect.told().revision() != op.record().getRevision()) {
            violated("Linearizable", op, "is at revision " + effect.told().revision() + " in the model");
        }
        if (!isAnswerOf(op, effect.outcome())) {
            violated("Linearizable", op, "has the outcome " + oneLine(effect.outcome()) + " in the model");
        }
    }

    private static boolean isCommandOf(Op op, LoggedCommand command) {
        if (op.kind() == Op.Kind.RENEW) {
            return command.hasRenew() && leases(command).containsAll(op.renew().getLeaseIdsList());
        }
        boolean kind = switch (op.kind()) {
            case REGISTER -> command.hasRegister();
            case UPDATE -> command.hasUpdate();
            default -> command.hasDeregister();
        };
        return kind
                && command.hasRequest()
                && requestId(op)
                        .map(WitnessChecker::key)
                        .filter(key(command)::equals)
                        .isPresent();
    }

    private static List<Long> leases(LoggedCommand command) {
        List<Long> leases = new ArrayList<>();
        long lease = 0;
        for (long delta : command.getRenew().getLeaseIdDeltasList()) {
            lease += delta;
            leases.add(lease);
        }
        return leases;
    }

    private static boolean isAnswerOf(Op op, Outcome outcome) {
        if (outcome.hasRejected()) {
            ErrorReason reason = ErrorReason.forNumber(outcome.getRejected().getReason());
            return reason != null
                    && reason.name().equals("ERROR_REASON_" + op.record().getReason())
                    && outcome.getRejected().getDetail() == op.record().getDetail();
        }
        Message response = op.response();
        if (!op.isGranted()) {
            return false;
        }
        if (response instanceof RegisterResponse registered) {
            return outcome.getRegisteredLeaseId() == registered.getLeaseId();
        }
        if (response instanceof UpdateResponse updated) {
            return outcome.getUpdatedRevision() == updated.getModifiedRevision();
        }
        return response instanceof RenewResponse renewed
                ? renewed.getRenewalsList().stream().allMatch(one -> one.getStatus() == status(one, outcome))
                : response instanceof DeregisterResponse && outcome.getDone();
    }

    private static RenewalStatus status(Renewal one, Outcome outcome) {
        long lease = one.getLeaseId();
        if (outcome.getRenewed().getUnknownList().contains(lease)) {
            return RenewalStatus.RENEWAL_STATUS_UNKNOWN;
        }
        if (outcome.getRenewed().getReplacedList().contains(lease)) {
            return RenewalStatus.RENEWAL_STATUS_REPLACED;
        }
        return outcome.getRenewed().getRecoveredList().contains(lease)
                ? RenewalStatus.RENEWAL_STATUS_RECOVERED
                : RenewalStatus.RENEWAL_STATUS_RENEWED;
    }

    private void checkRead(Op op, Model model) {
        if (op.record().getRevision() != model.revision()) {
            violated("Linearizable", op, "is at revision " + model.revision() + " in the model");
        }
        Object expected;
        Object found;
        switch (op.kind()) {
            case GET -> {
                expected = model.find(InstanceName.of(op.get().getKey()));
                found = op.isGranted()
                        ? Optional.of(((GetInstanceResponse) op.response()).getInstance())
                        : Optional.empty();
            }
            case DISCOVER -> {
                DiscoverRequest request = op.discover();
                if (!request.getSelector().isEmpty()
                        || !request.getPreferredZone().isEmpty()
                        || request.getLimit() != 0) {
                    skipped++;
                    return;
                }
                ServiceName service = InstanceName.ofService(request.getNamespace(), request.getService());
                List<Instance> instances = model.discover(service, request.getFilter());
                DiscoverResponse response = (DiscoverResponse) op.response();
                expected = List.of(
                        request.getWithoutLeaseState() ? withoutLease(instances) : instances,
                        model.sizeOf(service),
                        model.holds(service));
                found = List.of(response.getInstancesList(), response.getTotal(), response.getHeld());
            }
            default -> {
                List<ServiceSummary> services = model.services(
                        InstanceName.ofService(op.list().getNamespace(), "").namespace());
                ListServicesResponse response = (ListServicesResponse) op.response();
                if (!op.list().getPageToken().isEmpty()
                        || !response.getNextPageToken().isEmpty()) {
                    skipped++;
                    return;
                }
                expected = services;
                found = response.getServicesList();
            }
        }
        if (!expected.equals(found)) {
            violated("Linearizable", op, "returned " + oneLine(found) + ", but the model has " + oneLine(expected));
        }
    }

    private static List<Instance> withoutLease(List<Instance> instances) {
        return instances.stream()
                .map(instance -> instance.toBuilder()
                        .clearRenewals()
                        .clearLeaseRemainingMillis()
                        .build())
                .toList();
    }

    private static String oneLine(Object shown) {
        return shown.toString().replaceAll("\\s+", " ").trim();
    }

    private record Known(long atNanos, Place place, Op op) {}

    private void checkRealTime() {
        List<Known> known = answered.stream()
                .map(op -> new Known(op.returnNanos(), place(op), op))
                .sorted(Comparator.comparingLong(Known::atNanos))
                .toList();
        List<Known> claims = answered.stream()
                .map(op -> new Known(mustReflectBefore(op), place(op), op))
                .sorted(Comparator.comparingLong(Known::atNanos))
                .toList();
        Known newest = null;
        int from = 0;
        for (Known claim : claims) {
            for (; from < known.size() && known.get(from).atNanos() < claim.atNanos(); from++) {
                newest = newest == null
                                || newest.place().compareTo(known.get(from).place()) < 0
                        ? known.get(from)
                        : newest;
            }
            if (newest != null && claim.place().compareTo(newest.place()) < 0) {
                violated(
                        claim.op().isLinearizable() ? "Linearizable" : "LabelledReads",
                        claim.op(),
                        "does not reflect " + newest.op().describe());
            }
        }
        Map<Place, Op> written = new HashMap<>();
        for (Op op : answered) {
            if (op.kind().isWrite() && op.kind() != Op.Kind.RENEW) { // several clients' renewals share a command
                Op other = written.put(place(op), op);
                if (other != null) {
                    violated("AckedMeansDurable", op, "has the same log position as " + other.describe());
                }
            }
            if (op.read().getConsistency() == Consistency.CONSISTENCY_AT_LEAST
                    && op.record().getRevision() < op.read().getMinRevision()) {
                violated("MonotonicReads", op, "is older than the requested minimum revision");
            }
            long maxAge = op.read().getMaxAgeMillis();
            if (maxAge != 0 && (!op.record().hasAgeMillis() || op.record().getAgeMillis() > maxAge)) {
                violated("LabelledReads", op, "may be older than the requested maximum age");
            }
        }
    }

    /**
     * Returns the time before which every completed operation must be visible to {@code op}, or {@code Long.MIN_VALUE} if there is no such
     * bound.
     */
    private static long mustReflectBefore(Op op) {
        if (op.isLinearizable()) {
            return op.callNanos();
        }
        return op.record().hasAgeMillis()
                ? op.callNanos() - (op.record().getAgeMillis() + 1) * AGE_STEP_NANOS
                : Long.MIN_VALUE;
    }

    private static Optional<RequestId> requestId(Op op) {
        return switch (op.kind()) {
            case REGISTER -> Optional.of(op.register().getRequestId());
            case UPDATE -> Optional.of(op.update().getRequestId());
            case DEREGISTER -> Optional.of(op.deregister().getRequestId());
            default -> Optional.empty();
        };
    }

    private static RequestKey key(RequestId id) {
        return new RequestKey(id.getClientId(), id.getSequence());
    }

    private static RequestKey key(LoggedCommand command) {
        return new RequestKey(
                command.getRequest().getClientId(), command.getRequest().getSequence());
    }

    private void violated(String promise, Op op, String what) {
        add(promise, op.describe() + ": " + what);
    }

    private void add(String promise, String what) {
        if (broken.merge(promise, 1, Integer::sum) <= MAX_VIOLATIONS) {
            violations.add(new Violation(promise, what));
        }
    }
}
