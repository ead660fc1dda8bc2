package io.serviceregistry.node.protocol.consul.model;

import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.config.value.MessageEscaper;
import java.math.BigInteger;
import java.util.random.RandomGenerator;

/**
 * The consistency and blocking parameters of a Consul read.
 *
 * @param index the {@code X-Consul-Index} that the client already knows, or 0 if the read must not block
 * @param waitMillis the maximum time to block, without jitter
 */
public record ConsulReadOptions(boolean stale, boolean consistent, long index, long waitMillis) {
    private static final long DEFAULT_WAIT_MILLIS = 300_000;
    private static final long MAX_WAIT_MILLIS = 600_000;

    /** Up to 1/16 of the wait time is added as jitter, which clients allow for. It spreads out queries that started together. */
    private static final int JITTER_DIVISOR = 16;

    public static ConsulReadOptions of(ConsulRequest call) {
        if (call.has("stale") && call.has("consistent")) {
            throw ConsulApiException.invalid("Cannot specify ?stale with ?consistent, conflicting semantics.");
        }
        if (call.has("cached") && call.has("consistent")) {
            throw ConsulApiException.invalid("Cannot specify ?cached with ?consistent, conflicting semantics.");
        }
        return new ConsulReadOptions(
                call.has("stale"),
                call.has("consistent"),
                index(call.parameter("index")),
                waitMillis(call.parameter("wait")));
    }

    /** Parses the {@code wait} parameter, and applies Consul's default and maximum. */
    public static long waitMillis(String text) {
        long millis = text.isEmpty() ? 0 : GoDurationParser.millis("wait time", text);
        return millis == 0 ? DEFAULT_WAIT_MILLIS : Math.min(MAX_WAIT_MILLIS, millis);
    }

    /**
     * Returns the headers that describe the age and consistency of the view from which a response was read. A stale mirror is reported like
     * a Consul server that has lost its leader.
     */
    public static ResponseHeadersBuilder headers(
            HttpStatus status, ConsulRequest call, AuthorizedReadView from, long index, boolean hasLeader) {
        String confirmed = call.has("consistent") ? "consistent" : "leader";
        ResponseHeadersBuilder headers = ResponseHeaders.builder(status)
                .addLong("X-Consul-Index", index)
                .add(
                        "X-Consul-KnownLeader",
                        Boolean.toString(
                                from.origin().isLocal()
                                        ? hasLeader
                                        : !from.origin().stale()))
                .addLong("X-Consul-LastContact", from.ageMillis().orElse(0))
                .add("X-Consul-Effective-Consistency", from.ageMillis().isPresent() ? "stale" : confirmed);
        if (!from.origin().isLocal()) {
            headers.add("X-Registry-Cluster", from.origin().remoteName());
        }
        if (call.has("cached")) {
            headers.add("X-Cache", from.ageMillis().isPresent() ? "HIT" : "MISS");
            from.ageMillis().ifPresent(millis -> headers.addLong("Age", millis / 1_000));
        }
        return headers;
    }

    public ReadConsistencyParameters consistency() {
        return stale ? ReadConsistencyParameters.LOCAL : ReadConsistencyParameters.LINEARIZABLE;
    }

    public long jitteredWaitMillis(RandomGenerator random) {
        return waitMillis + random.nextLong(waitMillis / JITTER_DIVISOR + 1);
    }

    private static long index(String text) {
        if (!text.matches("[0-9]{0,20}")) {
            throw ConsulApiException.invalid("Invalid index: " + MessageEscaper.quote(text)
                    + " (expected: the X-Consul-Index of an earlier response)");
        }
        return new BigInteger('0' + text)
                .min(BigInteger.valueOf(Long.MAX_VALUE))
                .longValue();
    }
}
