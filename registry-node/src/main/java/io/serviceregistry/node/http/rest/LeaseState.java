package io.serviceregistry.node.http.rest;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.linecorp.armeria.common.QueryParams;
import io.serviceregistry.node.service.InvalidFieldException;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.Instance;
import java.util.List;

/**
 * Handles the REST option to include lease state: the renewal count and remaining time of an instance's lease. It is omitted by default, so
 * that a response stays the same until the catalog changes.
 */
final class LeaseState {
    /** The query parameter that requests lease state. */
    static final String PARAMETER = "with_lease_state";

    /** The gRPC request field, which has the opposite meaning. */
    static final String OPPOSITE = "without_lease_state";

    private LeaseState() {}

    /** Returns true if the method's response contains instances. */
    static boolean concerns(Binding binding) {
        return !binding.method().isServerStreaming()
                && binding.method().getOutputType().getFields().stream()
                        .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                        .anyMatch(field -> field.getMessageType().equals(Instance.getDescriptor()));
    }

    /** Returns true if the query requests lease state. */
    static boolean asked(QueryParams query) {
        List<String> values = query.getAll(PARAMETER);
        if (values.size() > 1) {
            throw InvalidFieldException.noting(PARAMETER, values.size() + " of them", "at most one");
        }
        return !values.isEmpty() && FieldText.bool(PARAMETER, values.get(0));
    }

    /** Sets {@code without_lease_state} if the request has that field, so that the service does not compute the lease state. */
    static void leaveOut(Message.Builder request) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName(OPPOSITE);
        if (field != null) {
            request.setField(field, true);
        }
    }

    /** Removes the lease state from the response of a method that has no option to omit it. */
    static Message without(Message answer) {
        if (answer instanceof GetInstanceResponse found) {
            Instance instance = found.getInstance().toBuilder()
                    .clearRenewals()
                    .clearLeaseRemainingMillis()
                    .build();
            return found.toBuilder().setInstance(instance).build();
        }
        return answer;
    }
}
