package io.serviceregistry.node.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import io.netty.util.AsciiString;
import io.serviceregistry.node.service.InvalidFieldException;
import java.util.List;

/**
 * Checks for HTTP precondition headers on writes (RFC 9110, 13.1). Ignoring a precondition could overwrite another client's update, so a
 * route either translates it exactly or rejects the request.
 */
public final class Conditions {
    private static final List<AsciiString> OF_WRITES =
            List.of(HttpHeaderNames.IF_MATCH, HttpHeaderNames.IF_NONE_MATCH, HttpHeaderNames.IF_UNMODIFIED_SINCE);

    private Conditions() {}

    /**
     * Rejects a write that has any precondition header.
     *
     * @param instead the alternative to suggest in the error message
     */
    public static void requireNone(RequestHeaders headers, String instead) {
        OF_WRITES.forEach(name -> requireNone(headers, name, instead));
    }

    /** Rejects a write that has the given header. */
    public static void requireNone(RequestHeaders headers, CharSequence name, String instead) {
        if (headers.contains(name)) {
            throw new InvalidFieldException(name.toString(), String.join(", ", headers.getAll(name)), instead);
        }
    }
}
