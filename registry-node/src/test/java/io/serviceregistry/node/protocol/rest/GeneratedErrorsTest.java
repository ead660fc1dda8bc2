package io.serviceregistry.node.protocol.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.testkit.GeneratedFile;
import io.serviceregistry.testkit.ReferenceTable;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GeneratedErrorsTest {
    @Test
    void theReferenceListsTheReasonsOfTheSchema() {
        ProtoComments comments = ProtoComments.load();
        Map<String, ReferenceTable> sections = new LinkedHashMap<>();
        for (ErrorCode code : ErrorCode.values()) {
            String[] parts =
                    comments.of("registry.v1.ErrorReason.ERROR_REASON_" + code).split("Retry:", 2);
            assertThat(parts.length > 1)
                    .as("the comment of %s permits a retry", code)
                    .isEqualTo(code.retry() != ErrorCode.Retry.NEVER);
            sections.computeIfAbsent(
                            heading(code),
                            heading ->
                                    new ReferenceTable("Reason", "gRPC and HTTP status", "Retry", "Cause and remedy"))
                    .row(
                            "`" + code + "`",
                            "`" + code.status() + "`, " + code.status().http(),
                            retry(code),
                            parts[0]);
        }
        StringBuilder text = new StringBuilder();
        sections.forEach((heading, table) -> text.append("\n## " + heading + "\n\n" + table));
        GeneratedFile.checkSection("docs/reference/errors.md", "reasons", text.toString());
    }

    private static String retry(ErrorCode code) {
        return switch (code.retry()) {
            case NEVER -> "no";
            case ANY_NODE -> "yes";
            case LATER -> "later";
            case ANOTHER_NODE, AVOID_NODE -> "another node";
        };
    }

    private static String heading(ErrorCode code) {
        if (code.outcome() == ErrorCode.Outcome.INDETERMINATE) {
            return "Unknown outcome";
        }
        return switch (code.status()) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> "Invalid requests";
            case NOT_FOUND -> "Missing objects";
            case UNAUTHENTICATED, PERMISSION_DENIED -> "Authentication and permissions";
            case RESOURCE_EXHAUSTED -> "Limits";
            case UNAVAILABLE, DEADLINE_EXCEEDED -> "Temporary failures";
            default -> "Conflicts and failed preconditions";
        };
    }
}
