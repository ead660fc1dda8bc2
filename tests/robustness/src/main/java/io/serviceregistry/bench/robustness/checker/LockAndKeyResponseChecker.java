package io.serviceregistry.bench.robustness.checker;

import com.google.protobuf.Message;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.bench.robustness.model.LockAndKeyReadModel;
import io.serviceregistry.bench.robustness.model.ModelCommandResult;
import io.serviceregistry.bench.robustness.model.ModelLogPosition;
import io.serviceregistry.bench.robustness.model.ModelName;
import io.serviceregistry.bench.robustness.model.RegistryModel;
import io.serviceregistry.proto.log.v1.LockClaimRecord;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.AcquireLockResponse;
import io.serviceregistry.proto.v1.GetKeyRequest;
import io.serviceregistry.proto.v1.GetLockRequest;
import io.serviceregistry.proto.v1.OpenSessionResponse;
import io.serviceregistry.proto.v1.TransactResponse;
import io.serviceregistry.proto.v1.WatchKeysRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares the responses about sessions, locks and keys with the model, for {@link ResponseOrderChecker}, which verifies their positions.
 * The model grants each lock in FIFO order, so a session that overtakes a waiter gets a response that the model does not have.
 *
 * <p>A request for a lock that has waited reports the position at which it joined the queue, but a later result. That result is checked
 * after the replay. Single-use and not thread-safe.
 */
final class LockAndKeyResponseChecker {
    /** Receives the violations. */
    interface Reporter {
        void violated(String guarantee, HistoryOp op, String what);
    }

    private record Grant(ModelName lock, long session, long token) {}

    private final Reporter reporter;
    private final Map<Grant, ModelLogPosition> grants = new HashMap<>();
    private final Set<Long> endedSessions = new HashSet<>();
    private final List<HistoryOp> waited = new ArrayList<>();

    LockAndKeyResponseChecker(Reporter reporter) {
        this.reporter = reporter;
    }

    /** Records the grants and the ended sessions of a command in the log. */
    void track(ModelCommandResult effect) {
        endedSessions.addAll(effect.locks().endedSessions());
        for (LockClaimRecord claim : effect.locks().grants()) {
            grants.put(
                    new Grant(ModelName.of(claim.getLock()), claim.getSessionId(), claim.getToken()),
                    effect.position());
        }
    }

    void checkWrite(HistoryOp op, Outcome outcome) {
        boolean queued = op.request() instanceof AcquireLockRequest request
                && request.getWaitMillis() > 0
                && outcome.hasUpdatedRevision()
                && outcome.getUpdatedRevision() == 0;
        if (queued) {
            waited.add(op);
        } else if (outcome.hasRejected()
                ? !ResponseOrderChecker.matchesRejection(op, outcome.getRejected())
                : !matches(op, outcome)) {
            mismatch(op, outcome);
        }
    }

    private static boolean matches(HistoryOp op, Outcome outcome) {
        Message response = op.response();
        return op.isSuccess()
                && switch (op.kind()) {
                    case OPEN_SESSION ->
                        ((OpenSessionResponse) response).getSession().getId() == outcome.getRegisteredLeaseId();
                    case ACQUIRE_LOCK -> token((AcquireLockResponse) response) == outcome.getUpdatedRevision();
                    case TRANSACT -> ((TransactResponse) response).getRevision() == outcome.getUpdatedRevision();
                    default -> outcome.getDone();
                };
    }

    /** Returns the token of a response, or -1 if it contradicts the field {@code acquired}. */
    private static long token(AcquireLockResponse response) {
        return response.getAcquired() == (response.getToken() != 0) ? response.getToken() : -1;
    }

    void checkRead(HistoryOp op, RegistryModel model) {
        LockAndKeyReadModel reads = new LockAndKeyReadModel(model);
        Message request = op.request();
        Message expected;
        if (request instanceof GetLockRequest get) {
            expected = reads.getLock(ModelName.ofRequest(get.getNamespace(), get.getName()));
        } else if (request instanceof GetKeyRequest get) {
            expected = reads.getKey(ModelName.ofRequest(get.getNamespace(), get.getKey()));
        } else {
            WatchKeysRequest watch = (WatchKeysRequest) request;
            expected = reads.watchKeys(
                    ModelName.ofRequest(watch.getNamespace(), watch.getPrefix()), watch.getAfterRevision());
        }
        if (!op.isSuccess() || !expected.equals(withoutHeader(op.response()))) {
            mismatch(op, expected);
        }
    }

    /** Checks the results of the requests that waited: a token must have been granted later, and a missing session must have ended. */
    void finish() {
        for (HistoryOp op : waited) {
            AcquireLockRequest request = (AcquireLockRequest) op.request();
            long token = token((AcquireLockResponse) op.response());
            ModelLogPosition granted = grants.get(new Grant(
                    ModelName.ofRequest(request.getNamespace(), request.getName()), request.getSessionId(), token));
            if (token != 0 && (granted == null || granted.compareTo(ResponseOrderChecker.position(op)) < 0)) {
                reporter.violated(
                        "OneHolder",
                        op,
                        "returned token " + token + ", which the model does not grant to this session");
            } else if (!op.isSuccess()
                    && !(op.record().getReason().equals("SESSION_NOT_FOUND")
                            && endedSessions.contains(request.getSessionId()))) {
                reporter.violated("OneHolder", op, "was rejected, but its session is in the queue of the model");
            }
        }
    }

    private void mismatch(HistoryOp op, Message expected) {
        String guarantee = switch (op.kind()) {
            case TRANSACT, GET_KEY, WATCH_KEYS -> "AtomicKeys";
            default -> "OneHolder";
        };
        reporter.violated(
                guarantee,
                op,
                ResponseOrderChecker.oneLine(
                        "returned " + withoutHeader(op.response()) + ", but the model has " + expected));
    }

    private static Message withoutHeader(Message response) {
        return response.toBuilder()
                .clearField(response.getDescriptorForType().findFieldByName("header"))
                .build();
    }
}
