package io.serviceregistry.examples.order;

import io.grpc.Status;
import io.serviceregistry.examples.proto.v1.PaymentServiceGrpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds the gRPC service config for calls to the payment service: deadline, load balancing and retries.
 *
 * <p>A call that fails because an instance died may already have been executed there, and round robin sends its retry to the next instance.
 * That is correct only for idempotent calls. {@code Charge} is idempotent per instance; deduplicating across instances needs a shared
 * database, which this example lacks. gRPC transparently retries calls that never reached an instance, regardless of this config.
 *
 * <p>A dead instance usually causes UNAVAILABLE. Calls that are written after its connection closed, but before gRPC notices, fail with
 * UNKNOWN ("channel closed", see {@code Utils.statusFromThrowable} in grpc-netty). The instance is then still in the rotation and a retry
 * may hit it again, so there are several retries with exponential backoff.
 */
final class PaymentServiceConfig {

    /** The limit to which gRPC caps the attempts of a call, regardless of the service config (proposal A6, "maxAttempts"). */
    static final int MAX_ATTEMPTS = 5;

    /** The status codes with which a call fails if its instance has died. */
    static final List<Status.Code> RETRYABLE_CODES = List.of(Status.Code.UNAVAILABLE, Status.Code.UNKNOWN);

    private PaymentServiceConfig() {}

    /**
     * Returns a service config with a deadline, and retries after 50, 100, 200 and 400 ms. gRPC requires numbers as doubles.
     *
     * @param policy the name of the load balancing policy
     * @param deadline the deadline for all attempts together
     */
    static Map<String, Object> serviceConfig(String policy, int attempts, Duration deadline) {
        if (attempts < 1 || attempts > MAX_ATTEMPTS) {
            throw new IllegalArgumentException("attempts: " + attempts + " (expected: 1.." + MAX_ATTEMPTS + ')');
        }
        Map<String, Object> method = new HashMap<>(Map.of(
                "name",
                List.of(Map.of("service", PaymentServiceGrpc.SERVICE_NAME)),
                "timeout",
                deadline.toSeconds() + "s"));
        if (attempts > 1) {
            method.put(
                    "retryPolicy",
                    Map.of(
                            "maxAttempts",
                            (double) attempts,
                            "initialBackoff",
                            "0.05s",
                            "maxBackoff",
                            "1s",
                            "backoffMultiplier",
                            2.0,
                            "retryableStatusCodes",
                            RETRYABLE_CODES.stream().map(Status.Code::name).toList()));
        }
        return Map.of("loadBalancingConfig", List.of(Map.of(policy, Map.of())), "methodConfig", List.of(method));
    }
}
