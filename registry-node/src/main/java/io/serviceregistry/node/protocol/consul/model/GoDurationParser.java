package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.internal.GoDurationSyntax;
import io.serviceregistry.node.config.value.MessageEscaper;

/** Parses the durations of Consul requests, and reports an invalid one as an API error. */
public final class GoDurationParser {
    private GoDurationParser() {}

    /** Returns a duration in milliseconds, rounded up so that only a zero duration gives 0. {@code field} names the field in errors. */
    public static long millis(String field, String text) {
        return GoDurationSyntax.parseMillis(text)
                .orElseThrow(() -> ConsulApiException.invalid("Invalid " + field + ": " + MessageEscaper.quote(text)
                        + " (expected: a duration such as 500ms, 10s or 1m30s)"));
    }
}
