package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.linecorp.armeria.common.QueryParams;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.Instance;

/**
 * Handles the REST option to include lease state: the renewal count and remaining time of an instance's lease. It is omitted by default, so
 * that a response stays the same until the catalog changes.
 */
final class LeaseStateParameter {
    static final String PARAMETER = "with_lease_state";

    /** The gRPC request field, which has the opposite meaning. */
    static final String GRPC_FIELD = "without_lease_state";

    private LeaseStateParameter() {}

    /** Returns true if the method's response contains instances. */
    static boolean appliesTo(RestBinding binding) {
        return !binding.method().isServerStreaming()
                && binding.method().getOutputType().getFields().stream()
                        .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                        .anyMatch(field -> field.getMessageType().equals(Instance.getDescriptor()));
    }

    static boolean isRequested(QueryParams query) {
        return FieldValueParser.bool(PARAMETER, RestRequestReader.singleValue(query, PARAMETER, "false"));
    }

    /** Sets {@code without_lease_state} if the request has that field, so that the service does not compute the lease state. */
    static void exclude(Message.Builder request) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName(GRPC_FIELD);
        if (field != null) {
            request.setField(field, true);
        }
    }

    /** Removes the lease state from the response of a method that has no option to omit it. */
    static Message strip(Message response) {
        if (response instanceof GetInstanceResponse found) {
            Instance instance = found.getInstance().toBuilder()
                    .clearRenewals()
                    .clearLeaseRemainingMillis()
                    .build();
            return found.toBuilder().setInstance(instance).build();
        }
        return response;
    }
}
