package io.serviceregistry.node.protocol.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.error.FeatureLevelRequiredException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.net.limits.RequestMemoryException;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ConditionalWrites;
import io.serviceregistry.node.protocol.http.ProblemDetails;
import io.serviceregistry.node.protocol.http.ProblemMapper;

/** Builds the empty and JSON responses that Eureka clients expect. */
final class EurekaResponses {
    private EurekaResponses() {}

    /** Returns a response without a body. By default, Armeria would write the status text into the body. */
    static AggregatedHttpResponse empty(HttpStatus status) {
        return AggregatedHttpResponse.of(headers(status).build());
    }

    static AggregatedHttpResponse json(HttpStatus status, JsonNode body) {
        return AggregatedHttpResponse.of(
                headers(status).contentType(MediaType.JSON).build(), HttpData.ofUtf8(body.toString()));
    }

    static AggregatedHttpResponse error(HttpStatus status, String message) {
        return json(status, JsonNodeFactory.instance.objectNode().put("error", message));
    }

    /**
     * Converts an exception to an error response. Transient failures get status 503, on which clients try the next node and Eureka servers
     * resend their batch.
     */
    static AggregatedHttpResponse failure(Throwable thrown) {
        ProblemDetails problem = ProblemMapper.of(withEurekaFieldNames(thrown), ApiErrors.CallKind.READ);
        Throwable cause = ApiErrors.cause(thrown);
        boolean retryable = problem.status().equals(HttpStatus.GATEWAY_TIMEOUT)
                || ConditionalWrites.isConflict(thrown)
                || cause instanceof FeatureLevelRequiredException
                || cause instanceof RequestMemoryException
                || (cause instanceof ResponseMemoryException full && !full.isTooLarge());
        return error(retryable ? HttpStatus.SERVICE_UNAVAILABLE : problem.status(), problem.detail());
    }

    /** Like {@link #failure}, but reports overload with status 503, because a Eureka server drops a call that gets 429. */
    static AggregatedHttpResponse replicationFailure(Throwable thrown) {
        return ApiErrors.describe(thrown).code() == ErrorCode.OVERLOADED
                ? error(HttpStatus.SERVICE_UNAVAILABLE, "this node is overloaded")
                : failure(thrown);
    }

    private static Throwable withEurekaFieldNames(Throwable thrown) {
        if (!(ApiErrors.cause(thrown) instanceof FieldValidationException invalidField)) {
            return thrown;
        }
        return switch (invalidField.field().replaceFirst("^instance\\.", "")) {
            case "key.service" -> invalidField.withField("app");
            case "key.instance_id" ->
                FieldValidationException.describing(
                        "instanceId",
                        invalidField.value().isEmpty() ? "empty" : "too long",
                        "1..255 bytes, where a space or a non-ASCII byte counts as 3; the default is the hostName");
            case "metadata.entries", "metadata.entries.key", "metadata.entries.value" ->
                invalidField.withMapField("metadata");
            case "origin.document" ->
                FieldValidationException.describing(
                        "metadata",
                        "too large",
                        "at most " + ProtocolSpecificData.MAX_DOCUMENT_BYTES
                                + " bytes together with the other fields of the instance");
            default -> thrown;
        };
    }

    /**
     * Returns the headers for a status. A 401 gets a Basic challenge, because some clients send their URL's password only if challenged.
     */
    private static ResponseHeadersBuilder headers(HttpStatus status) {
        ResponseHeadersBuilder headers = ResponseHeaders.builder(status);
        return status.equals(HttpStatus.UNAUTHORIZED)
                ? headers.add(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"registry\"")
                : headers;
    }
}
