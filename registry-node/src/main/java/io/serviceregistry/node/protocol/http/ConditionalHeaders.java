package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import io.netty.util.AsciiString;
import io.serviceregistry.node.api.error.FieldValidationException;
import java.util.List;

/**
 * Checks for HTTP precondition headers on writes (RFC 9110, 13.1). Ignoring a precondition could overwrite another client's update, so a
 * route either translates it exactly or rejects the request.
 */
public final class ConditionalHeaders {
    private static final List<AsciiString> WRITE_PRECONDITIONS =
            List.of(HttpHeaderNames.IF_MATCH, HttpHeaderNames.IF_NONE_MATCH, HttpHeaderNames.IF_UNMODIFIED_SINCE);

    private ConditionalHeaders() {}

    /** Rejects a write that has any precondition header. {@code hint} is the alternative to suggest in the error message. */
    public static void requireNone(RequestHeaders headers, String hint) {
        WRITE_PRECONDITIONS.forEach(name -> requireNone(headers, name, hint));
    }

    /** Rejects a write that has the given header. */
    public static void requireNone(RequestHeaders headers, CharSequence name, String hint) {
        if (headers.contains(name)) {
            throw new FieldValidationException(name.toString(), String.join(", ", headers.getAll(name)), hint);
        }
    }
}
