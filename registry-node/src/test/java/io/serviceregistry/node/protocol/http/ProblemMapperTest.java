package io.serviceregistry.node.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.replication.NotProposedException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the mapping of exceptions to HTTP error responses. */
class ProblemMapperTest {

    @ParameterizedTest
    @CsvSource({
        "INVALID_ARGUMENT, 400",
        "DEADLINE_EXCEEDED, 504",
        "NOT_FOUND, 404",
        "ALREADY_EXISTS, 409",
        "PERMISSION_DENIED, 403",
        "UNAUTHENTICATED, 401",
        "RESOURCE_EXHAUSTED, 429",
        "FAILED_PRECONDITION, 400",
        "ABORTED, 409",
        "OUT_OF_RANGE, 400",
        "INTERNAL, 500",
        "UNAVAILABLE, 503"
    })
    void mapsGrpcCodesToDocumentedHttpStatuses(ErrorCode.Status code, int status) {
        assertThat(code.http()).isEqualTo(status);
    }

    @Test
    void problemHasReasonAndMetadata() throws Exception {
        Throwable invalid = new CompletionException(new FieldValidationException("key.service", "a \"b\"\r", "a name"));
        ProblemDetails problem = ProblemMapper.of(invalid, CallKind.READ);
        assertThat(problem.reason()).isEqualTo("INVALID_FIELD");
        assertThat(problem.status().code()).isEqualTo(400);
        assertThat(problem.detail()).isEqualTo("key.service: \"a \\\"b\\\"\\r\" (expected: a name)");
        assertThat(problem.particulars())
                .containsOnlyKeys("field", "value", "rule")
                .containsEntry("field", "key.service")
                .containsEntry("value", "a \"b\"\r");
        assertThat(new ObjectMapper()
                        .readTree(ProblemMapper.response(invalid, CallKind.READ).contentUtf8())
                        .at("/particulars/rule")
                        .asText())
                .isEqualTo("a name");
    }

    @Test
    void writeErrorsReportWhetherTheWriteWasApplied() {
        assertThat(ProblemMapper.of(rejected(RejectionReason.INSTANCE_NOT_FOUND), CallKind.WRITE)
                        .particulars())
                .containsEntry("outcome", "not_applied");
        assertThat(ProblemMapper.of(rejected(RejectionReason.REQUEST_TOO_OLD), CallKind.WRITE)
                        .particulars())
                .containsEntry("outcome", "indeterminate");
        assertThat(ProblemMapper.of(rejected(RejectionReason.INSTANCE_NOT_FOUND), CallKind.READ)
                        .particulars())
                .doesNotContainKey("outcome");
    }

    @Test
    void retryableErrorsHaveRetryAfter() {
        AggregatedHttpResponse noLeader =
                ProblemMapper.response(new NotProposedException(NotProposedException.Reason.NO_LEADER), CallKind.WRITE);
        assertThat(noLeader.status().code()).isEqualTo(503);
        assertThat(noLeader.headers().get(HttpHeaderNames.RETRY_AFTER)).isEqualTo("1");
        assertThat(noLeader.contentUtf8()).contains("\"retry_after_millis\":\"500\"");

        AggregatedHttpResponse full =
                ProblemMapper.response(rejected(RejectionReason.TOO_MANY_REQUESTS_REMEMBERED), CallKind.WRITE);
        assertThat(full.status().code()).isEqualTo(429);
        assertThat(full.headers().get(HttpHeaderNames.RETRY_AFTER)).isEqualTo("5");

        AggregatedHttpResponse stopping = ProblemMapper.response(
                new NotServingException(NotServingException.Reason.STOPPING, "the node is stopping"), CallKind.WRITE);
        assertThat(stopping.status().code()).isEqualTo(503);
        assertThat(stopping.headers().contains(HttpHeaderNames.RETRY_AFTER)).isFalse();
    }

    @Test
    void unexpectedExceptionDoesNotLeakInternals() {
        ProblemDetails problem = ProblemMapper.of(new IllegalStateException("with a secret"), CallKind.READ);
        assertThat(problem.status().code()).isEqualTo(500);
        assertThat(problem.toString()).doesNotContain("secret");
    }

    private static CommandRejectedException rejected(RejectionReason reason) {
        return new CommandRejectedException(new CommandPosition(1, 2, 3, 4), reason, 7);
    }
}
