package io.serviceregistry.node.protocol.rest;

import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.proto.v1.ErrorReason;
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
        for (ErrorReason reason : ErrorReason.values()) {
            if (reason == ErrorReason.ERROR_REASON_UNSPECIFIED || reason == ErrorReason.UNRECOGNIZED) {
                continue;
            }
            var mapping = ApiErrors.statusMapping(reason);
            String[] parts = comments.of("registry.v1.ErrorReason." + reason).split("Retry:", 2);
            String retry = parts.length == 1 ? "no" : parts[1].replace(".", "");
            int http = ProblemMapper.status(mapping.code()).code();
            sections.computeIfAbsent(
                            heading(mapping),
                            heading ->
                                    new ReferenceTable("Reason", "gRPC and HTTP status", "Retry", "Cause and remedy"))
                    .row("`" + ApiErrors.name(reason) + "`", "`" + mapping.code() + "`, " + http, retry, parts[0]);
        }
        StringBuilder text = new StringBuilder();
        sections.forEach((heading, table) -> text.append("\n## " + heading + "\n\n" + table));
        GeneratedFile.checkSection("docs/reference/errors.md", "reasons", text.toString());
    }

    private static String heading(ApiErrors.StatusMapping mapping) {
        if (mapping.indeterminate()) {
            return "Unknown outcome";
        }
        return switch (mapping.code()) {
            case INVALID_ARGUMENT, OUT_OF_RANGE -> "Invalid requests";
            case NOT_FOUND -> "Missing objects";
            case UNAUTHENTICATED, PERMISSION_DENIED -> "Authentication and permissions";
            case RESOURCE_EXHAUSTED -> "Limits";
            case UNAVAILABLE, DEADLINE_EXCEEDED -> "Temporary failures";
            default -> "Conflicts and failed preconditions";
        };
    }
}
