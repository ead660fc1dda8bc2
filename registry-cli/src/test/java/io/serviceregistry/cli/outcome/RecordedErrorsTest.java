package io.serviceregistry.cli.outcome;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.CallRetrySafety;
import io.serviceregistry.client.internal.call.ErrorClassifier;
import io.serviceregistry.client.internal.call.FailureDiagnosis;
import io.serviceregistry.client.internal.call.GrpcExceptionMapper;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.grpc.GrpcErrorMapper;
import io.serviceregistry.node.protocol.http.ProblemDetails;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.testkit.ErrorSamples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Follows every error from the node through the Java client to the exit code, and compares each step with the files in {@code
 * src/test/resources/errors}. Programs depend on this behavior, so the files are not generated: a new reason adds its lines, which the
 * failed assertion shows, and any other difference needs an entry in the changelog.
 */
class RecordedErrorsTest {
    @Test
    void theNodeSendsTheRecordedErrors() throws IOException {
        Set<String> lines = new TreeSet<>();
        for (Throwable thrown : ErrorSamples.all()) {
            AttemptFailure grpc = received(GrpcErrorMapper.toStatus(thrown, CallKind.WRITE));
            RegistryException error = GrpcExceptionMapper.toException(grpc, CallRetrySafety.SINGLE_WRITE, "Call");
            ProblemDetails http = ProblemMapper.of(thrown, CallKind.WRITE);

            Map<String, String> particulars = new TreeMap<>(http.particulars());
            String delay = particulars.remove("retry_after_millis");
            assertThat(particulars).isEqualTo(error.details().metadata());
            assertThat(FailureDiagnosis.retryDelay(grpc).toMillis())
                    .isEqualTo(delay == null ? 0 : Long.parseLong(delay));
            assertThat(grpc.status().getDescription()).isEqualTo(http.reason() + ": " + http.detail());

            lines.add(http.reason() + ": " + grpc.status().getCode() + " "
                    + http.status().code() + (delay == null ? "" : " after " + delay + " ms") + " " + particulars + " "
                    + http.detail());
        }
        assertRecorded("node.txt", lines);
    }

    @Test
    void theClientHandlesEachReasonAsRecorded() throws IOException {
        Set<String> lines = new TreeSet<>();
        for (Throwable thrown : ErrorSamples.all()) {
            String reason = ProblemMapper.of(thrown, CallKind.READ).reason();
            AttemptFailure write = received(GrpcErrorMapper.toStatus(thrown, CallKind.WRITE));
            AttemptFailure read = received(GrpcErrorMapper.toStatus(thrown, CallKind.READ));
            lines.add(reason + ": " + handling(write));
            lines.add(reason + " without an outcome: " + handling(read, CallRetrySafety.SINGLE_WRITE));
        }
        assertRecorded("client.txt", lines);
    }

    @Test
    void theClientHandlesErrorsWithoutAKnownReasonAsRecorded() throws IOException {
        Set<String> lines = new TreeSet<>();
        for (Status.Code code : EnumSet.complementOf(EnumSet.of(Status.Code.OK))) {
            lines.add(code + " sent: " + handling(new AttemptFailure(code.toStatus(), null, true)));
            lines.add(code + " not sent: " + handling(new AttemptFailure(code.toStatus(), null, false)));
            lines.add(code + " of a newer node: " + handling(received(TestResponses.notApplied(code, "NEW_REASON"))));
        }
        assertRecorded("transport.txt", lines);
    }

    @Test
    void eachReasonHasItsRecordedExitCode() throws IOException {
        Set<String> lines = new TreeSet<>();
        for (ErrorReason reason : ErrorReason.values()) {
            lines.add(reason + ": " + exitCode(reason, Outcome.NOT_APPLIED));
            assertThat(exitCode(reason, Outcome.INDETERMINATE)).isEqualTo(5);
        }
        assertRecorded("exit-codes.txt", lines);
    }

    /** Describes what the client concludes from a failure about the request and the node, and what it throws for each kind of call. */
    private static String handling(AttemptFailure failure) {
        RegistryException error = GrpcExceptionMapper.toException(failure, CallRetrySafety.READ, "Call");
        return error.reason()
                + (ErrorClassifier.isDefinitive(error) ? " definitive" : "")
                + (ErrorClassifier.isInvalidRequest(error) ? " invalid-request" : "")
                + (ErrorClassifier.isNodeSpecific(error) ? " node-specific" : "")
                + (ErrorClassifier.isNodeUnhealthy(error) ? " node-unhealthy" : "")
                + (FailureDiagnosis.isNotARegistryNode(failure) ? " not-a-node" : "")
                + " | read: " + handling(failure, CallRetrySafety.READ)
                + " | repeatable write: " + handling(failure, CallRetrySafety.REPEATABLE_WRITE)
                + " | single write: " + handling(failure, CallRetrySafety.SINGLE_WRITE);
    }

    private static String handling(AttemptFailure failure, CallRetrySafety kind) {
        RegistryException error = GrpcExceptionMapper.toException(failure, kind, "Call");
        return error.getClass().getSimpleName() + " " + error.outcome() + (error.isRetrySafe() ? " retry" : "");
    }

    private static int exitCode(ErrorReason reason, Outcome outcome) {
        var error = new RegistryException("failed", new ErrorDetails(reason, outcome, false, Map.of()), null);
        return CliErrorReport.of(error).exitCode().number();
    }

    private static AttemptFailure received(StatusRuntimeException error) {
        return new AttemptFailure(error.getStatus().withCause(null), error.getTrailers(), true);
    }

    private static void assertRecorded(String file, Collection<String> lines) throws IOException {
        assertThat(lines).containsExactlyElementsOf(Files.readAllLines(Path.of("src/test/resources/errors", file)));
    }
}
