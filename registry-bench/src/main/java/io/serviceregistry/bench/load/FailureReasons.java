package io.serviceregistry.bench.load;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;

/** Maps gRPC failures to short names under which errors are counted. */
public final class FailureReasons {
    private FailureReasons() {}

    /** Returns the reason from the failure's {@code ErrorInfo} detail, or the name of its gRPC status code if there is none. */
    public static String reason(Throwable failure) {
        Status status = StatusProto.fromThrowable(failure);
        if (status != null) {
            for (Any detail : status.getDetailsList()) {
                if (detail.is(ErrorInfo.class)) {
                    try {
                        return detail.unpack(ErrorInfo.class).getReason();
                    } catch (InvalidProtocolBufferException e) {
                        break; // Fall back to the status code.
                    }
                }
            }
        }
        return io.grpc.Status.fromThrowable(failure).getCode().name();
    }
}
