package io.serviceregistry.bench.robustness.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.serviceregistry.bench.history.proto.Operation;
import io.serviceregistry.bench.history.proto.Outcome;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.AcquireLockResponse;
import io.serviceregistry.proto.v1.CloseSessionRequest;
import io.serviceregistry.proto.v1.CloseSessionResponse;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.GetKeyRequest;
import io.serviceregistry.proto.v1.GetKeyResponse;
import io.serviceregistry.proto.v1.GetLockRequest;
import io.serviceregistry.proto.v1.GetLockResponse;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.OpenSessionResponse;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.ReleaseLockRequest;
import io.serviceregistry.proto.v1.ReleaseLockResponse;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.TransactRequest;
import io.serviceregistry.proto.v1.TransactResponse;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.UpdateResponse;
import io.serviceregistry.proto.v1.WatchKeysRequest;
import io.serviceregistry.proto.v1.WatchKeysResponse;
import io.serviceregistry.testkit.Unchecked;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * One operation of a recorded history. Immutable. The request and response are parsed on demand, because a history has many operations and
 * their encoded form needs a fifth of the memory.
 *
 * @param record the operation as stored in the history file
 */
public record HistoryOp(Operation record, Kind kind) {
    /** The return time of an indeterminate operation. */
    public static final long NEVER = Long.MAX_VALUE;

    public enum Kind {
        REGISTER(RegisterRequest.parser(), RegisterResponse.parser()),
        RENEW(RenewRequest.parser(), RenewResponse.parser()),
        UPDATE(UpdateRequest.parser(), UpdateResponse.parser()),
        DEREGISTER(DeregisterRequest.parser(), DeregisterResponse.parser()),
        GET(GetInstanceRequest.parser(), GetInstanceResponse.parser()),
        DISCOVER(DiscoverRequest.parser(), DiscoverResponse.parser()),
        LIST(ListServicesRequest.parser(), ListServicesResponse.parser()),
        OPEN_SESSION(OpenSessionRequest.parser(), OpenSessionResponse.parser()),
        CLOSE_SESSION(CloseSessionRequest.parser(), CloseSessionResponse.parser()),
        ACQUIRE_LOCK(AcquireLockRequest.parser(), AcquireLockResponse.parser()),
        RELEASE_LOCK(ReleaseLockRequest.parser(), ReleaseLockResponse.parser()),
        TRANSACT(TransactRequest.parser(), TransactResponse.parser()),
        GET_LOCK(GetLockRequest.parser(), GetLockResponse.parser()),
        GET_KEY(GetKeyRequest.parser(), GetKeyResponse.parser()),
        WATCH_KEYS(WatchKeysRequest.parser(), WatchKeysResponse.parser());

        private final Parser<? extends Message> requests;
        private final Parser<? extends Message> responses;

        Kind(Parser<? extends Message> requests, Parser<? extends Message> responses) {
            this.requests = requests;
            this.responses = responses;
        }

        public static Kind of(Message request) {
            return Stream.of(values())
                    .filter(kind -> kind.requests == request.getParserForType())
                    .findFirst()
                    .orElseThrow();
        }

        /** Returns a history record that contains only the request. */
        public Operation.Builder newOperation(Message request) {
            return Operation.newBuilder().setField(requestField(), request.toByteString());
        }

        private FieldDescriptor requestField() {
            return Operation.getDescriptor()
                    .findFieldByNumber(Operation.RequestCase.valueOf(name()).getNumber());
        }

        public boolean isWrite() {
            return switch (this) {
                case REGISTER,
                        RENEW,
                        UPDATE,
                        DEREGISTER,
                        OPEN_SESSION,
                        CLOSE_SESSION,
                        ACQUIRE_LOCK,
                        RELEASE_LOCK,
                        TRANSACT -> true;
                case GET, DISCOVER, LIST, GET_LOCK, GET_KEY, WATCH_KEYS -> false;
            };
        }

        /** Returns true for an operation on sessions, locks or keys. A renewal belongs to the catalog, even if it renews a session. */
        public boolean isOnLocksOrKeys() {
            return compareTo(OPEN_SESSION) >= 0;
        }
    }

    /** Wraps a history record, after verifying that its request and response can be parsed. */
    public static HistoryOp of(Operation record) throws InvalidProtocolBufferException {
        if (record.getRequestCase() == Operation.RequestCase.REQUEST_NOT_SET) {
            throw new InvalidProtocolBufferException("an operation without a request");
        }
        var op = new HistoryOp(record, Kind.valueOf(record.getRequestCase().name()));
        op.kind.requests.parseFrom(op.requestBytes());
        op.kind.responses.parseFrom(record.getResponse());
        return op;
    }

    private ByteString requestBytes() {
        return (ByteString) record.getField(kind.requestField());
    }

    public Message request() {
        return Unchecked.get(() -> kind.requests.parseFrom(requestBytes()));
    }

    /** Returns the parsed response message, or the default instance of its type if the operation did not succeed. */
    public Message response() {
        return Unchecked.get(() -> kind.responses.parseFrom(record.getResponse()));
    }

    public RegisterRequest register() {
        return (RegisterRequest) request();
    }

    public RenewRequest renew() {
        return (RenewRequest) request();
    }

    public UpdateRequest update() {
        return (UpdateRequest) request();
    }

    public DeregisterRequest deregister() {
        return (DeregisterRequest) request();
    }

    public GetInstanceRequest get() {
        return (GetInstanceRequest) request();
    }

    public DiscoverRequest discover() {
        return (DiscoverRequest) request();
    }

    public ListServicesRequest list() {
        return (ListServicesRequest) request();
    }

    /** Returns the consistency options of a read, or the default options for a write. */
    public ReadOptions read() {
        return switch (kind) {
            case GET -> get().getRead();
            case DISCOVER -> discover().getRead();
            case LIST -> list().getRead();
            case GET_LOCK -> ((GetLockRequest) request()).getRead();
            case GET_KEY -> ((GetKeyRequest) request()).getRead();
            default -> ReadOptions.getDefaultInstance();
        };
    }

    /** Returns true if the operation must be linearizable: a write, or a read that did not request weaker consistency. */
    public boolean isLinearizable() {
        Consistency requested = read().getConsistency();
        return requested == Consistency.CONSISTENCY_UNSPECIFIED || requested == Consistency.CONSISTENCY_LINEARIZABLE;
    }

    /** Returns true if the operation has a definite result: it succeeded, or the state machine rejected it. */
    public boolean isOk() {
        return record.getOutcome() == Outcome.OUTCOME_OK;
    }

    public boolean isSuccess() {
        return isOk() && record.getReason().isEmpty();
    }

    /** Returns true if every attempt failed with an error that guarantees that the operation was not applied. */
    public boolean isNotApplied() {
        return record.getOutcome() == Outcome.OUTCOME_NOT_APPLIED;
    }

    /** Returns true if the outcome is unknown: the operation may have taken effect, or may still do so. */
    public boolean isIndeterminate() {
        return record.getOutcome() == Outcome.OUTCOME_INDETERMINATE;
    }

    /** Returns the time at which the first attempt was sent. */
    public long callNanos() {
        return record.getCallNanos();
    }

    /** Returns the time at which the outcome became known, or {@link #NEVER} if the operation is indeterminate. */
    public long returnNanos() {
        return isIndeterminate() ? NEVER : record.getReturnNanos();
    }

    /** Returns a one-line description of the operation for violation messages. */
    public String describe() {
        String result = record.getReason().isEmpty()
                ? record.getOutcome().name().substring("OUTCOME_".length())
                : record.getReason();
        String position = String.format(
                Locale.ROOT,
                " at %.3f s, revision %d, log index %d.%d",
                record.getReturnNanos() / 1e9,
                record.getRevision(),
                record.getLogIndex(),
                record.getCommandIndex());
        String call = String.format(
                Locale.ROOT,
                "%s of client %d through %s, called at %.3f s",
                kind,
                record.getClient(),
                record.getNode(),
                callNanos() / 1e9);
        String request = request().toString().replaceAll("\\s+", " ").trim();
        return call + ", " + result + (isOk() ? position : "") + ": " + request;
    }
}
