package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.util.Exceptions;
import com.linecorp.armeria.server.HttpStatusException;
import com.linecorp.armeria.server.RequestTimeoutException;
import com.linecorp.armeria.server.ServerErrorHandler;
import com.linecorp.armeria.server.ServiceConfig;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renders unmatched requests and unexpected exceptions as {@link ProblemDetails problem details}, without exposing internals of the node. */
final class HttpErrorHandler implements ServerErrorHandler {
    private static final Logger LOG = LoggerFactory.getLogger(HttpErrorHandler.class);

    private static final List<HttpMethod> METHODS = List.of(
            HttpMethod.GET, HttpMethod.HEAD, HttpMethod.POST, HttpMethod.PUT, HttpMethod.PATCH, HttpMethod.DELETE);

    @Override
    public @Nullable HttpResponse onServiceException(ServiceRequestContext ctx, Throwable cause) {
        DateHeader.set(ctx); // the response to an exception passes no decorator
        if (cause instanceof HttpStatusException
                || cause instanceof RequestTimeoutException
                || Exceptions.isStreamCancelling(cause)
                || Exceptions.isExpected(cause)) {
            return null; // Handled by renderStatus, or the client has disconnected or timed out, which is not an error.
        }
        LOG.error("Unexpected error in {} {}", ctx.method(), ctx.path(), cause);
        return ProblemDetails.of(
                        HttpStatus.INTERNAL_SERVER_ERROR, "INTERNAL", "internal error; see the node's log for details")
                .toHttpResponse();
    }

    @Override
    public @Nullable AggregatedHttpResponse renderStatus(
            @Nullable ServiceRequestContext ctx,
            ServiceConfig config,
            @Nullable RequestHeaders headers,
            HttpStatus status,
            @Nullable String description,
            @Nullable Throwable cause) {
        // Armeria responds to a CORS preflight with 403. No route supports OPTIONS, so that becomes 405.
        if (ctx != null && (status.equals(HttpStatus.METHOD_NOT_ALLOWED) || status.equals(HttpStatus.FORBIDDEN))) {
            return notAllowed(ctx);
        }
        String path = headers == null ? "" : RawRequestPath.unescape(headers.path());
        String request = headers == null ? "the request" : headers.method() + " " + path;
        if (status.equals(HttpStatus.NOT_FOUND) && hasSlashAfterColon(path)) {
            return problem(
                    HttpStatus.BAD_REQUEST,
                    request + ": no such path; a name in a path must be percent-encoded, each / in it as %2F");
        }
        return problem(status, request + ": " + detail(status));
    }

    /**
     * Returns true for a path with an unencoded instance id, such as {@code /heartbeat/us:http://10.0.0.7:8080}. It gets a 400, because a
     * 404 would make the client register again.
     */
    private static boolean hasSlashAfterColon(String path) {
        int colon = path.indexOf(':');
        return colon >= 0 && colon < path.lastIndexOf('/');
    }

    /** Returns a 405 response. The allowed methods are found by looking up the path with each method. */
    private static AggregatedHttpResponse notAllowed(ServiceRequestContext ctx) {
        String allowed = METHODS.stream()
                .filter(method -> ctx.config()
                        .virtualHost()
                        .findServiceConfig(ctx.routingContext().withMethod(method))
                        .isPresent())
                .map(Enum::name)
                .collect(Collectors.joining(", "));
        String request = ctx.method() + " " + RawRequestPath.unescape(ctx.path());
        AggregatedHttpResponse problem =
                problem(HttpStatus.METHOD_NOT_ALLOWED, request + ": the allowed methods are " + allowed);
        return AggregatedHttpResponse.of(
                problem.headers().withMutations(headers -> headers.set(HttpHeaderNames.ALLOW, allowed)),
                problem.content());
    }

    private static AggregatedHttpResponse problem(HttpStatus status, String detail) {
        String reason = status.reasonPhrase().toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]+", "_");
        return ProblemDetails.of(status, reason, detail).toResponse();
    }

    private static String detail(HttpStatus status) {
        return switch (status.code()) {
            case 400 -> "malformed HTTP, or the path or query is not encoded according to RFC 3986";
            case 404 -> "no such path";
            case 405 -> "the method is not allowed for this path";
            case 408 -> "timed out reading the body";
            // Terraform splits its state into chunks only if the error contains the words "too large".
            case 413 -> "the body is too large for this node (limits.max-request-size)";
            case 414 -> "its request line is longer than 32 KiB";
            case 415 -> "the content type is not supported for this path";
            case 431 -> "its headers are larger than 32 KiB";
            case 503 -> "the node is temporarily unavailable";
            default -> status.reasonPhrase();
        };
    }
}
