package io.serviceregistry.bench.robustness.checker;

import com.google.protobuf.Message;
import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.bench.robustness.model.ModelCommandResult;
import io.serviceregistry.bench.robustness.model.ModelInstanceKey;
import io.serviceregistry.bench.robustness.model.ModelLogPosition;
import io.serviceregistry.bench.robustness.model.ModelServiceKey;
import io.serviceregistry.bench.robustness.model.RegistryModel;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.Rejected;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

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
 * zones are skipped and counted. Single-use and not thread-safe: replay the log with it, then call {@link #finish}.
 */
public final class ResponseOrderChecker implements MergedRaftLog.Visitor {
    /** Maximum number of violations per guarantee, so that the many stale reads caused by one bug do not crowd out its lost writes. */
    private static final int MAX_VIOLATIONS = 100;

    private static final long AGE_STEP_NANOS = 1_000_000; // ages are reported in whole milliseconds

    private record RequestKey(String client, long sequence) {}

    private final List<HistoryOp> completed;
    private final List<HistoryOp> notApplied = new ArrayList<>();
    private final Map<RequestKey, List<ModelCommandResult>> byRequest = new HashMap<>();
    private final List<GuaranteeViolation> violations = new ArrayList<>();
    private final Map<String, Integer> violationCounts = new HashMap<>();
    private final LockAndKeyResponseChecker locksAndKeys = new LockAndKeyResponseChecker(this::violated);
    private int next;
    private int skipped;
    private int checked;

    /** Creates a checker for the operations of a history, and checks their real-time order immediately. */
    public ResponseOrderChecker(List<HistoryOp> operations) {
        completed = new ArrayList<>(operations.stream().filter(HistoryOp::isOk).toList());
        completed.sort(Comparator.comparingLong(op -> op.record().getLogIndex()));
        operations.stream().filter(HistoryOp::isNotApplied).forEach(notApplied::add);
        checkRealTime();
    }

    /** Returns the violations of real-time order. Needs no log, so it can be used while the nodes are still running. */
    public static List<GuaranteeViolation> realTimeViolations(List<HistoryOp> operations) {
        return new ResponseOrderChecker(operations).violations;
    }

    static ModelLogPosition position(HistoryOp op) {
        return op.kind().isWrite()
                ? new ModelLogPosition(op.record().getLogIndex(), op.record().getCommandIndex())
                : ModelLogPosition.after(op.record().getLogIndex());
    }

    @Override
    public void begin(RegistryModel model) {
        for (; next < completed.size() && completed.get(next).record().getLogIndex() <= model.logIndex(); next++) {
            HistoryOp op = completed.get(next);
            if (op.kind().isWrite() || op.record().getLogIndex() < model.logIndex()) {
                skipped++; // precedes the retained log
            } else {
                checked++;
                checkRead(op, model);
            }
        }
    }

    @Override
    public void after(ExportedEntry entry, List<ModelCommandResult> effects, RegistryModel model) {
        for (ModelCommandResult effect : effects) {
            locksAndKeys.track(effect);
            if (effect.command().hasRequest()) {
                byRequest
                        .computeIfAbsent(key(effect.command()), key -> new ArrayList<>(1))
                        .add(effect);
            }
        }
        for (; next < completed.size() && completed.get(next).record().getLogIndex() == entry.getIndex(); next++) {
            HistoryOp op = completed.get(next);
            checked++;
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
    public List<GuaranteeViolation> finish(List<ExportedEntry> uncommitted) {
        for (; next < completed.size(); next++) {
            violated("AckedMeansDurable", completed.get(next), "is beyond the end of the log");
        }
        locksAndKeys.finish();
        Set<RequestKey> logged = new HashSet<>(byRequest.keySet());
        uncommitted.stream()
                .flatMap(entry -> entry.getEntry().getCommandsList().stream())
                .filter(LoggedCommand::hasRequest)
                .forEach(command -> logged.add(key(command)));
        for (HistoryOp op : notApplied) {
            if (key(op).filter(logged::contains).isPresent()) {
                violated("HonestErrors", op, "was reported as not applied, but is in the log");
            }
        }
        byRequest.forEach((key, effects) -> {
            long executed =
                    effects.stream().filter(ModelCommandResult::executed).count();
            if (executed > 1) {
                ModelLogPosition last = effects.get(effects.size() - 1).position();
                add("ExactlyOnce", key + " took effect " + executed + " times, the last one at " + last);
            }
        });
        return violations;
    }

    public int checked() {
        return checked;
    }

    /** Returns the number of responses that were skipped, because they precede the retained log or use an unsupported query option. */
    public int skipped() {
        return skipped;
    }

    private void checkWrite(HistoryOp op, List<ModelCommandResult> effects) {
        int index = op.record().getCommandIndex();
        if (index >= effects.size() || !isCommandOf(op, effects.get(index).command())) {
            violated("AckedMeansDurable", op, "is not in the log at the reported position");
            return;
        }
        ModelCommandResult effect = effects.get(index);
        if (!effect.reported().position().equals(effect.position())) {
            violated(
                    "ExactlyOnce", op, "reports the position of a retry; the first attempt is at " + effect.reported());
        }
        if (effect.reported().revision() != op.record().getRevision()) {
            violated("Linearizable", op, "is at revision " + effect.reported().revision() + " in the model");
        }
        if (op.kind().isOnLocksOrKeys()) {
            locksAndKeys.checkWrite(op, effect.outcome());
        } else if (!matchesOutcome(op, effect.outcome())) {
            violated("Linearizable", op, "has the outcome " + oneLine(effect.outcome()) + " in the model");
        }
    }

    private static boolean isCommandOf(HistoryOp op, LoggedCommand command) {
        if (op.kind() == HistoryOp.Kind.RENEW) {
            return command.hasRenew()
                    && renewedLeases(command).containsAll(op.renew().getLeaseIdsList());
        }
        boolean kind = op.kind() == HistoryOp.Kind.TRANSACT
                ? command.hasKeyTransaction()
                : command.getCommandCase().name().equals(op.kind().name());
        return kind && command.hasRequest() && key(op).equals(Optional.of(key(command)));
    }

    /** Decodes the delta-encoded lease ids of a renewal command. */
    static List<Long> renewedLeases(LoggedCommand command) {
        List<Long> leases = new ArrayList<>();
        long lease = 0;
        for (long delta : command.getRenew().getLeaseIdDeltasList()) {
            lease += delta;
            leases.add(lease);
        }
        return leases;
    }

    static boolean matchesRejection(HistoryOp op, Rejected rejected) {
        ErrorReason reason = ErrorReason.forNumber(rejected.getReason());
        return reason != null
                && reason.name().equals("ERROR_REASON_" + op.record().getReason())
                && rejected.getDetail() == op.record().getDetail();
    }

    private static boolean matchesOutcome(HistoryOp op, Outcome outcome) {
        if (outcome.hasRejected()) {
            return matchesRejection(op, outcome.getRejected());
        }
        Message response = op.response();
        if (!op.isSuccess()) {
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

    private void checkRead(HistoryOp op, RegistryModel model) {
        if (op.record().getRevision() != model.revision()) {
            violated("Linearizable", op, "is at revision " + model.revision() + " in the model");
        }
        if (op.kind().isOnLocksOrKeys()) {
            locksAndKeys.checkRead(op, model);
            return;
        }
        Object expected;
        Object found;
        switch (op.kind()) {
            case GET -> {
                expected = model.find(ModelInstanceKey.of(op.get().getKey()));
                found = op.isSuccess()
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
                ModelServiceKey service = ModelInstanceKey.ofService(request.getNamespace(), request.getService());
                List<Instance> instances = model.discover(service, request.getFilter());
                DiscoverResponse response = (DiscoverResponse) op.response();
                if (request.getWithoutLeaseState()) {
                    instances = instances.stream()
                            .map(each -> each.toBuilder()
                                    .clearRenewals()
                                    .clearLeaseRemainingMillis()
                                    .build())
                            .toList();
                }
                expected = List.of(instances, model.sizeOf(service), model.isInSelfPreservation(service));
                found = List.of(response.getInstancesList(), response.getTotal(), response.getHeld());
            }
            default -> {
                List<ServiceSummary> services = model.services(
                        ModelInstanceKey.ofService(op.list().getNamespace(), "").namespace());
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

    static String oneLine(Object shown) {
        return shown.toString().replaceAll("\\s+", " ").trim();
    }

    private record TimedPosition(long atNanos, ModelLogPosition position, HistoryOp op) {}

    private List<TimedPosition> sortedBy(ToLongFunction<HistoryOp> time) {
        return completed.stream()
                .map(op -> new TimedPosition(time.applyAsLong(op), position(op), op))
                .sorted(Comparator.comparingLong(TimedPosition::atNanos))
                .toList();
    }

    private void checkRealTime() {
        List<TimedPosition> responses = sortedBy(HistoryOp::returnNanos);
        TimedPosition newest = null;
        int from = 0;
        for (TimedPosition claim : sortedBy(ResponseOrderChecker::mustReflectBefore)) {
            for (; from < responses.size() && responses.get(from).atNanos() < claim.atNanos(); from++) {
                if (newest == null
                        || newest.position().compareTo(responses.get(from).position()) < 0) {
                    newest = responses.get(from);
                }
            }
            if (newest != null && claim.position().compareTo(newest.position()) < 0) {
                String guarantee = claim.op().isLinearizable() ? "Linearizable" : "LabelledReads";
                violated(
                        guarantee, claim.op(), "does not reflect " + newest.op().describe());
            }
        }
        Map<ModelLogPosition, HistoryOp> written = new HashMap<>();
        for (HistoryOp op : completed) {
            if (op.kind().isWrite() && op.kind() != HistoryOp.Kind.RENEW) { // several clients' renewals share a command
                HistoryOp other = written.put(position(op), op);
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
    private static long mustReflectBefore(HistoryOp op) {
        if (op.isLinearizable()) {
            return op.callNanos();
        }
        return op.record().hasAgeMillis()
                ? op.callNanos() - (op.record().getAgeMillis() + 1) * AGE_STEP_NANOS
                : Long.MIN_VALUE;
    }

    private static Optional<RequestKey> key(HistoryOp op) {
        Message request = op.request();
        return Optional.ofNullable(request.getDescriptorForType().findFieldByName("request_id"))
                .map(field -> key((RequestId) request.getField(field)));
    }

    private static RequestKey key(RequestId id) {
        return new RequestKey(id.getClientId(), id.getSequence());
    }

    private static RequestKey key(LoggedCommand command) {
        return new RequestKey(
                command.getRequest().getClientId(), command.getRequest().getSequence());
    }

    private void violated(String promise, HistoryOp op, String what) {
        add(promise, op.describe() + ": " + what);
    }

    private void add(String promise, String what) {
        if (violationCounts.merge(promise, 1, Integer::sum) <= MAX_VIOLATIONS) {
            violations.add(new GuaranteeViolation(promise, what));
        }
    }
}
