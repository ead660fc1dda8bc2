package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps exceptions to HTTP {@link ProblemDetails problem details} using the table in {@link ErrorCode}. Retryable errors get {@code Retry-After}.
 */
public final class ProblemMapper {
    private static final Logger LOG = LoggerFactory.getLogger(ProblemMapper.class);
    private static final String RETRY_AFTER_MILLIS = "retry_after_millis";

    private ProblemMapper() {}

    /** Returns the problem details for the exception of an API operation. Unexpected exceptions are logged. */
    public static ProblemDetails of(Throwable thrown, CallKind kind) {
        ApiException error = ApiErrors.describe(thrown);
        ErrorCode code = error.code();
        if (code == ErrorCode.INTERNAL) {
            LOG.error("Unexpected error in an HTTP request", ApiErrors.cause(thrown));
        }
        Map<String, String> particulars = ApiErrors.metadata(error, kind);
        code.retryMillis().ifPresent(millis -> particulars.put(RETRY_AFTER_MILLIS, Integer.toString(millis)));
        return new ProblemDetails(
                HttpStatus.valueOf(code.status().http()), code.name(), error.description(), particulars);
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
}
