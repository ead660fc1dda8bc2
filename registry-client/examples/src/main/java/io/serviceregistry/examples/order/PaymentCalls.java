package io.serviceregistry.examples.order;

import io.grpc.Status;
import io.serviceregistry.examples.proto.v1.PaymentServiceGrpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How the payment service is called: in gRPC's own terms, a service config.
 *
 * <p>A call that fails because an instance is gone may have been carried out there. It is made again, and round robin then takes it
 * to the next instance. That is right for calls that may be made twice. {@code Charge} is one as far as a single instance
 * goes; that two instances never charge one order takes a database which this example lacks. What surely never reached
 * an instance gRPC repeats by itself, whatever is said here.
 *
 * <p>That an instance is gone is UNAVAILABLE to most calls, and UNKNOWN to those that are written to its connection in the moment
 * between its end and gRPC's noticing ("channel closed": {@code Utils.statusFromThrowable} of grpc-netty). In that moment it is
 * still in the round as well, so that a retry may meet it once more: there are several, further and further apart.
 */
final class PaymentCalls {

    /** As many as gRPC makes of one call, whatever it is told (A6, "maxAttempts"). */
    static final int MAX_ATTEMPTS = 5;

    /** What a call hears of an instance that is gone. */
    static final List<Status.Code> GONE = List.of(Status.Code.UNAVAILABLE, Status.Code.UNKNOWN);

    private PaymentCalls() {}

    /**
     * A deadline, turns, and retries after 50, 100, 200 and 400 ms. Numbers are doubles, as in the JSON that gRPC expects.
     *
     * @param deadline for all attempts together
     */
    static Map<String, Object> serviceConfig(int attempts, Duration deadline) {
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
                            GONE.stream().map(Status.Code::name).toList()));
        }
        return Map.of("loadBalancingConfig", List.of(Map.of("round_robin", Map.of())), "methodConfig", List.of(method));
    }
}
