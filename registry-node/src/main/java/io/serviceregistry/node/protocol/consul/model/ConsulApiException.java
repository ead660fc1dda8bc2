package io.serviceregistry.node.protocol.consul.model;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.internal.consul.ConsulHeaders;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FeatureLevelRequiredException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.http.ProblemDetails;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.NotProposedException;
import java.util.concurrent.RejectedExecutionException;

/** An error in Consul's format: an HTTP status and one line of plain text. */
public final class ConsulApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    public ConsulApiException(int status, String text) {
        super(text, null, false, false);
        this.status = status;
    }

    public static ConsulApiException invalid(String text) {
        return new ConsulApiException(400, text);
    }

    static ConsulApiException invalid(String field, String value, String expected) {
        return invalid("Invalid " + field + ": " + MessageEscaper.quote(value) + " (expected: " + expected + ')');
    }

    /** Returns Consul's 404 error for an unknown id. {@code kind} is {@code service} or {@code check}. */
    public static ConsulApiException unknown(String kind, String id) {
        return new ConsulApiException(
                404,
                "Unknown %s ID %s. Ensure that the %s ID is passed, not the %s name."
                        .formatted(kind, MessageEscaper.quote(id), kind, kind));
    }

    public static ConsulApiException unknownNode(String name) {
        return new ConsulApiException(404, "Unknown node " + MessageEscaper.quote(name));
    }

    /** Converts any exception to a Consul error. Consul clients retry after a 500, and handle neither 401 nor 503. */
    public static ConsulApiException of(Throwable thrown) {
        Throwable cause = ApiErrors.cause(thrown);
        if (cause instanceof ConsulApiException apiError) {
            return apiError;
        }
        if (cause instanceof FieldValidationException field && field.field().endsWith("origin.document")) {
            return invalid("Invalid service: Tags, Meta, TaggedAddresses and the names and Notes of checks exceed "
                    + ProtocolSpecificData.MAX_DOCUMENT_BYTES
                    + " bytes in all, with NodeMeta and any maintenance reason:"
                    + " shorten them");
        }
        if (cause instanceof CommandRejectedException rejected && rejected.reason() == RejectionReason.PROBE_REFUSED) {
            return invalid("Invalid check Header: a value is " + ProbeSpec.REDACTED + " (expected: the real value)");
        }
        if (cause instanceof CommandRejectedException rejected
                && rejected.reason() == RejectionReason.VALUE_TOO_LARGE) {
            return new ConsulApiException(
                    413, "Value exceeds " + rejected.detail() + " byte limit (kv.max-value-size)");
        }
        if (cause instanceof ClusterNotMirroredException) {
            return new ConsulApiException(500, "No path to datacenter: " + cause.getMessage());
        }
        if (cause instanceof RejectedExecutionException) {
            return new ConsulApiException(429, "Too many pending requests, or the node is stopping");
        }
        if (cause instanceof NoQuorumException
                || (cause instanceof NotProposedException not
                        && not.reason() == NotProposedException.Reason.NO_LEADER)) {
            return new ConsulApiException(500, "No cluster leader");
        }
        ProblemDetails problem = ProblemMapper.of(cause, ApiErrors.CallKind.READ);
        if (cause instanceof AuthorizationException) {
            return new ConsulApiException(403, "Permission denied: " + problem.detail());
        }
        return new ConsulApiException(
                cause instanceof FeatureLevelRequiredException
                        ? 500
                        : Math.min(500, problem.status().code()),
                problem.detail());
    }

    public int status() {
        return status;
    }

    /** Returns the response to a request that failed with any exception. */
    public static HttpResponse responseTo(Throwable thrown) {
        ConsulApiException error = of(thrown);
        ResponseHeadersBuilder headers = ResponseHeaders.builder(error.status).contentType(MediaType.PLAIN_TEXT_UTF_8);
        if (isNotServing(ApiErrors.cause(thrown))) {
            headers.set(ConsulHeaders.NOT_SERVING, "true");
        }
        return HttpResponse.of(headers.build(), HttpData.ofUtf8(String.valueOf(error.getMessage())));
    }

    private static boolean isNotServing(Throwable cause) {
        return cause instanceof NotServingException
                || cause instanceof NoQuorumException
                || (cause instanceof NotProposedException not
                        && (not.reason() == NotProposedException.Reason.NO_LEADER
                                || not.reason() == NotProposedException.Reason.STOPPING));
    }
}
