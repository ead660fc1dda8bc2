package io.serviceregistry.node.consul;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.model.Origin;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.http.Problem;
import io.serviceregistry.node.http.Problems;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.service.DeniedException;
import io.serviceregistry.node.service.FeatureLevelTooLowException;
import io.serviceregistry.node.service.InvalidFieldException;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;

/** An error in Consul's format: an HTTP status and one line of plain text. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Maps patterns of the registry's field paths to Consul's field names, for error messages. No path matches two patterns. */
    private static final Map<String, String> FIELDS = Map.of(
            "key\\.service", "Name",
            "key\\.instance_id", "ID",
            "endpoints\\[0]\\.uri", "Address",
            "metadata.*", "Meta",
            "checks|endpoints", "Checks",
            "checks.*\\.path|endpoints\\[[1-9].*", "check target",
            "checks.*\\.method", "check Method",
            "checks.*\\.headers.*", "check Header",
            "checks.*\\.successes", "check SuccessBeforePassing",
            "checks.*\\.failures", "check FailuresBeforeCritical");

    private final int status;

    Refusal(int status, String text) {
        super(text, null, false, false);
        this.status = status;
    }

    static Refusal invalid(String text) {
        return new Refusal(400, text);
    }

    /** Returns Consul's 404 error for an unknown id. {@code kind} is {@code service} or {@code check}. */
    static Refusal unknown(String kind, String id) {
        return new Refusal(
                404,
                "Unknown %s ID %s. Ensure that the %s ID is passed, not the %s name."
                        .formatted(kind, Quoted.of(id), kind, kind));
    }

    /** Converts any exception to a Consul error. Consul clients retry after a 500, and handle neither 401 nor 503. */
    static Refusal of(Throwable thrown) {
        Throwable cause = Failures.cause(thrown);
        if (cause instanceof Refusal refusal) {
            return refusal;
        }
        if (cause instanceof InvalidFieldException wrong) {
            String path = wrong.field().replaceFirst("^instance\\.", "");
            if (path.equals("origin.document") && wrong.rule().endsWith(" bytes")) {
                return invalid("Invalid service: Tags, Meta, TaggedAddresses and the names and Notes of checks exceed "
                        + Origin.MAX_DOCUMENT_BYTES + " bytes in all");
            }
            for (Map.Entry<String, String> field : FIELDS.entrySet()) {
                if (path.matches(field.getKey())) {
                    return invalid("Invalid " + wrong.under(field.getValue()).getMessage());
                }
            }
        }
        if (cause instanceof RejectedExecutionException) {
            return new Refusal(429, "Too many pending requests, or the node is stopping");
        }
        if (cause instanceof NoQuorumException
                || (cause instanceof NotProposedException not
                        && not.reason() == NotProposedException.Reason.NO_LEADER)) {
            return new Refusal(500, "No cluster leader");
        }
        Problem problem = Problems.of(cause, Failures.Kind.READ);
        if (cause instanceof DeniedException) {
            return new Refusal(403, "Permission denied: " + problem.detail());
        }
        return new Refusal(
                cause instanceof FeatureLevelTooLowException
                        ? 500
                        : Math.min(500, problem.status().code()),
                problem.detail());
    }

    int status() {
        return status;
    }

    HttpResponse toResponse() {
        return HttpResponse.of(HttpStatus.valueOf(status), MediaType.PLAIN_TEXT_UTF_8, String.valueOf(getMessage()));
    }
}
