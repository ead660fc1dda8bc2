package io.serviceregistry.bench.cluster;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.function.Consumer;

/** Retries a gRPC call to a starting server until it returns the expected response. */
public final class ServerReadinessPoller {
    static final Duration INTERVAL = Duration.ofMillis(50);

    /** The deadline of one poll: short, but above the response time on a busy machine. */
    public static final Duration DEADLINE = Duration.ofSeconds(1);

    private ServerReadinessPoller() {}

    /** Waits until a registry node is ready, and returns its status. */
    public static StatusResponse untilReady(String address, ClientCredentials credentials) {
        StatusResponse[] status = new StatusResponse[1];
        untilSuccess(address, credentials, INTERVAL, channel -> {
            status[0] = AdminServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(DEADLINE)
                    .status(StatusRequest.getDefaultInstance());
            if (!status[0].getReady()) {
                throw Status.UNAVAILABLE.withDescription(status[0].toString()).asRuntimeException();
            }
        });
        return status[0];
    }

    /**
     * Repeats a call on a new channel while it throws {@link StatusRuntimeException}, for up to {@code Polling.TIMEOUT}.
     */
    public static void untilSuccess(
            String address, ClientCredentials credentials, Duration interval, Consumer<ManagedChannel> call) {
        ManagedChannel channel = GrpcChannels.builderFor(address, credentials).build();
        try {
            Polling.retry(
                    "get a response from " + address, Polling.TIMEOUT, interval, StatusRuntimeException.class, () -> {
                        channel.resetConnectBackoff();
                        call.accept(channel);
                    });
        } finally {
            channel.shutdownNow();
        }
    }
}
