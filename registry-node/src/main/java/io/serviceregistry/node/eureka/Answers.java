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

/** Answers as Eureka's clients take them: empty or JSON. */
final class Answers {
    private Answers() {}

    /** The library would write the status into the body. */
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

    /** Whatever another attempt may cure is 503: clients then go to the next node, and Eureka servers send their batch again. */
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

    /** Some clients send the password of their URL only when they are asked for it. */
    private static ResponseHeadersBuilder headers(HttpStatus status) {
        ResponseHeadersBuilder headers = ResponseHeaders.builder(status);
        return status.equals(HttpStatus.UNAUTHORIZED)
                ? headers.add(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"registry\"")
                : headers;
    }
}
