package io.serviceregistry.node.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.core.model.Origin;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.http.Problem;
import io.serviceregistry.node.http.Problems;
import io.serviceregistry.node.service.FeatureLevelTooLowException;
import io.serviceregistry.node.service.InvalidFieldException;

/** Builds the empty and JSON responses that Eureka clients expect. */
final class Answers {
    private Answers() {}

    /** Returns a response without a body. By default, Armeria would write the status text into the body. */
    static AggregatedHttpResponse empty(HttpStatus status) {
        return AggregatedHttpResponse.of(headers(status).build());
    }

    static AggregatedHttpResponse json(HttpStatus status, JsonNode body) {
        return AggregatedHttpResponse.of(
                headers(status).contentType(MediaType.JSON).build(), HttpData.ofUtf8(body.toString()));
    }

    static AggregatedHttpResponse error(HttpStatus status, String why) {
        return json(status, JsonNodeFactory.instance.objectNode().put("error", why));
    }

    /**
     * Converts an exception to an error response. Transient failures get status 503, on which clients try the next node and Eureka servers
     * resend their batch.
     */
    static AggregatedHttpResponse failure(Throwable thrown) {
        Problem problem = Problems.of(inEurekaTerms(thrown), Failures.Kind.READ);
        boolean passing = problem.status().equals(HttpStatus.GATEWAY_TIMEOUT)
                || StoredInstance.isOvertaken(thrown)
                || Failures.cause(thrown) instanceof FeatureLevelTooLowException;
        return error(passing ? HttpStatus.SERVICE_UNAVAILABLE : problem.status(), problem.detail());
    }

    private static Throwable inEurekaTerms(Throwable thrown) {
        if (!(Failures.cause(thrown) instanceof InvalidFieldException wrong)) {
            return thrown;
        }
        return switch (wrong.field().replaceFirst("^instance\\.", "")) {
            case "key.service" -> wrong.under("app");
            case "key.instance_id" -> wrong.under("instanceId");
            case "origin.document" ->
                InvalidFieldException.noting(
                        "metadata",
                        "too large",
                        "at most " + Origin.MAX_DOCUMENT_BYTES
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
