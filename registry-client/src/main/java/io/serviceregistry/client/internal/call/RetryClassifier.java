package io.serviceregistry.client.internal.call;

import static io.serviceregistry.client.internal.call.CallRetrySafety.READ;
import static io.serviceregistry.client.internal.call.CallRetrySafety.REPEATABLE_WRITE;
import static io.serviceregistry.client.internal.call.CallRetrySafety.SINGLE_WRITE;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.ResponseHeader;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a request of the public schema is retried. Most requests show it by their fields: one with a {@code request_id} is a write
 * that the registry deduplicates, unless it is a {@code dry_run}, and one with {@code read} options is a read. The table in
 * {@link #classify} has the other methods.
 */
public final class RetryClassifier {

    /**
     * How a request is sent.
     *
     * @param safety whether the request may be repeated
     * @param needsId whether the request gets a new request id
     * @param upToDate whether a response proves that its node is up to date
     * @param slow whether one attempt may use the whole deadline, because the node waits for an election or for another cluster
     */
    public record RetryClass(CallRetrySafety safety, boolean needsId, boolean upToDate, boolean slow) {}

    private static final RetryClass LOCAL_READ = new RetryClass(READ, false, false, false);
    private static final RetryClass LINEARIZABLE_READ = new RetryClass(READ, false, true, false);
    private static final RetryClass WRITE_WITH_ID = new RetryClass(REPEATABLE_WRITE, true, true, false);
    private static final RetryClass SLOW_WRITE_WITH_ID = new RetryClass(REPEATABLE_WRITE, true, true, true);
    private static final RetryClass IDEMPOTENT_CLUSTER_CHANGE = new RetryClass(REPEATABLE_WRITE, false, true, true);
    private static final RetryClass SINGLE_CLUSTER_CHANGE = new RetryClass(SINGLE_WRITE, false, true, true);

    private RetryClassifier() {}

    /**
     * Returns the retry class of a request.
     *
     * @throws IllegalArgumentException if neither the table nor the fields of the request determine it
     */
    public static RetryClass classify(MethodDescriptor<?, ?> method, Message request) {
        return switch (String.valueOf(method.getBareMethodName())) {
            case "Status",
                    "ListMembers",
                    "ListClusterEvents",
                    "WhoAmI",
                    "DescribeSignOn",
                    "ListMissingRights",
                    "GetDiagnostics",
                    "ListConsumers",
                    "ListTopCallers",
                    "ListRemotes" -> LOCAL_READ;
            case "AddMember", "BootstrapCluster", "FinalizeUpgrade" -> IDEMPOTENT_CLUSTER_CHANGE;
            // If an attempt has succeeded, a second one would be rejected, or would move the leadership again.
            case "RemoveMember", "ReplaceMember", "TransferLeadership" -> SINGLE_CLUSTER_CHANGE;
            case "SetRemote", "RemoveRemote", "ResumeLocks" -> SLOW_WRITE_WITH_ID;
            default -> classifyByFields(method, request);
        };
    }

    static boolean isLinearizable(ReadOptions read) {
        return read.getConsistency() == Consistency.CONSISTENCY_LINEARIZABLE
                || read.getConsistency() == Consistency.CONSISTENCY_UNSPECIFIED;
    }

    /** Returns a copy of a request whose class {@linkplain RetryClass#needsId needs an id}. */
    @SuppressWarnings("unchecked") // a message's builder builds a message of the same type
    static <Q extends Message> Q withId(Q request, RequestId id) {
        return (Q) request.toBuilder()
                .setField(request.getDescriptorForType().findFieldByName("request_id"), id)
                .build();
    }

    /** Returns the header, which every unary response has. */
    static ResponseHeader header(Message response) {
        return (ResponseHeader)
                response.getField(response.getDescriptorForType().findFieldByName("header"));
    }

    private static RetryClass classifyByFields(MethodDescriptor<?, ?> method, Message request) {
        if (findValue(request, "request_id") != null) {
            return Boolean.TRUE.equals(findValue(request, "dry_run")) ? LINEARIZABLE_READ : WRITE_WITH_ID;
        }
        if (findValue(request, "read") instanceof ReadOptions read) {
            return isLinearizable(read) ? LINEARIZABLE_READ : LOCAL_READ;
        }
        throw new IllegalArgumentException(
                "method: " + method.getFullMethodName() + " (expected: one with a known retry class)");
    }

    /** Returns the value of a field, or its default, or null if the message has no such field. */
    private static @Nullable Object findValue(Message message, String name) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
        return field == null ? null : message.getField(field);
    }
}
