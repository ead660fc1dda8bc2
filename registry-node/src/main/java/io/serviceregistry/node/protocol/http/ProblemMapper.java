package io.serviceregistry.node.protocol.http;

import com.google.rpc.Code;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.common.ApiErrors.ErrorDetails;
import io.serviceregistry.node.protocol.common.ApiErrors.StatusMapping;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps exceptions to HTTP {@link ProblemDetails problem details} using the table in {@link ApiErrors}. Retryable errors get {@code Retry-After}.
 */
public final class ProblemMapper {
    private static final Logger LOG = LoggerFactory.getLogger(ProblemMapper.class);
    private static final String RETRY_AFTER_MILLIS = "retry_after_millis";
    private static final int CLIENT_CLOSED_REQUEST = 499;

    private ProblemMapper() {}

    /** Returns the problem details for the exception of an API operation. Unexpected exceptions are logged. */
    public static ProblemDetails of(Throwable thrown, CallKind kind) {
        ErrorDetails failure = ApiErrors.describe(thrown);
        if (failure.reason() == ErrorReason.ERROR_REASON_INTERNAL) {
            LOG.error("Unexpected error in an HTTP request", ApiErrors.cause(thrown));
        }
        StatusMapping row = ApiErrors.statusMapping(failure.reason());
        Map<String, String> particulars = new LinkedHashMap<>(failure.metadata());
        if (kind == CallKind.WRITE) {
            particulars.put(ApiErrors.OUTCOME, row.indeterminate() ? ApiErrors.INDETERMINATE : ApiErrors.NOT_APPLIED);
        }
        if (row.retryMillis() != ApiErrors.NO_RETRY) {
            particulars.put(RETRY_AFTER_MILLIS, Integer.toString(row.retryMillis()));
        }
        return new ProblemDetails(status(row.code()), ApiErrors.name(failure.reason()), failure.message(), particulars);
    }

    public static AggregatedHttpResponse response(Throwable thrown, CallKind kind) {
        return response(of(thrown, kind));
    }

    public static HttpResponse httpResponse(Throwable thrown, CallKind kind) {
        return response(thrown, kind).toHttpResponse();
    }

    /** Returns the HTTP response for a problem, with {@code Retry-After} if it has a retry delay. */
    public static AggregatedHttpResponse response(ProblemDetails problem) {
        AggregatedHttpResponse response = problem.toResponse();
        String retryMillis = problem.particulars().get(RETRY_AFTER_MILLIS);
        if (retryMillis == null) {
            return response;
        }
        // Retry-After supports only whole seconds, so round up.
        int seconds = (Integer.parseInt(retryMillis) + 999) / 1_000;
        return AggregatedHttpResponse.of(
                response.headers().withMutations(headers -> headers.setInt(HttpHeaderNames.RETRY_AFTER, seconds)),
                response.content());
    }

    /** Returns the HTTP status for a gRPC code, as documented in {@code google.rpc.Code}. */
    public static HttpStatus status(Code code) {
        return switch (code) {
            case OK -> HttpStatus.OK;
            case CANCELLED -> HttpStatus.valueOf(CLIENT_CLOSED_REQUEST);
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> HttpStatus.BAD_REQUEST;
            case UNAUTHENTICATED -> HttpStatus.UNAUTHORIZED;
            case PERMISSION_DENIED -> HttpStatus.FORBIDDEN;
            case NOT_FOUND -> HttpStatus.NOT_FOUND;
            case ALREADY_EXISTS, ABORTED -> HttpStatus.CONFLICT;
            case RESOURCE_EXHAUSTED -> HttpStatus.TOO_MANY_REQUESTS;
            case UNIMPLEMENTED -> HttpStatus.NOT_IMPLEMENTED;
            case UNAVAILABLE -> HttpStatus.SERVICE_UNAVAILABLE;
            case DEADLINE_EXCEEDED -> HttpStatus.GATEWAY_TIMEOUT;
            case UNKNOWN, INTERNAL, DATA_LOSS, UNRECOGNIZED -> HttpStatus.INTERNAL_SERVER_ERROR;
        };
    }
}
