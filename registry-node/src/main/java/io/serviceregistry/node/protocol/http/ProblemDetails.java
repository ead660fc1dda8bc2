package io.serviceregistry.node.protocol.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * An HTTP error in the format {@code application/problem+json} (RFC 9457), with the same reason and metadata as gRPC's {@code ErrorInfo}.
 *
 * @param reason the stable error code, such as {@code INVALID_FIELD}
 * @param detail the human-readable description
 * @param particulars machine-readable metadata, such as the field, the value and the violated rule
 */
public record ProblemDetails(HttpStatus status, String reason, String detail, Map<String, String> particulars) {

    private static final MediaType TYPE = MediaType.create("application", "problem+json");

    public ProblemDetails {
        particulars = Map.copyOf(particulars);
    }

    public static ProblemDetails of(HttpStatus status, String reason, String detail) {
        return new ProblemDetails(status, reason, detail, Map.of());
    }

    public ProblemDetails withStatus(HttpStatus other) {
        return new ProblemDetails(other, reason, detail, particulars);
    }

    public HttpResponse toHttpResponse() {
        return toResponse().toHttpResponse();
    }

    public AggregatedHttpResponse toResponse() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("type", "about:blank");
        json.put("title", status.reasonPhrase());
        json.put("status", status.code());
        json.put("detail", detail);
        json.put("reason", reason);
        ObjectNode more = json.putObject("particulars");
        new TreeMap<>(particulars).forEach(more::put);
        ResponseHeadersBuilder headers = ResponseHeaders.builder(status).contentType(TYPE);
        if (status.equals(HttpStatus.UNAUTHORIZED)) {
            headers.set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer realm=\"registry\""); // RFC 9110, 15.5.2
        }
        return AggregatedHttpResponse.of(
                headers.build(), HttpData.wrap(json.toString().getBytes(StandardCharsets.UTF_8)));
    }
}
