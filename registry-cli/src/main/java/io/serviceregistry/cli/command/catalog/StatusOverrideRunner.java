package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.StatusOverrideFormatter;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.OverrideAnswer;
import io.serviceregistry.client.OverrideRequest;
import io.serviceregistry.client.OverrideScope;

/** Sets or clears a status override and prints the result. Shared by the {@code override} and {@code drain} commands. */
final class StatusOverrideRunner {
    private StatusOverrideRunner() {}

    static void set(CliInvocationContext session, OverrideRequest request) {
        OverrideAnswer response = session.client().overrideStatus(request);
        ObjectNode json = WriteResultJson.of(request.scope())
                .put("status", request.status().name())
                .put("revision", response.header().revision());
        response.registered().ifPresent(registered -> json.put("registered", registered));
        session.print(json, () -> session.terminal().print(StatusOverrideFormatter.set(request, response)));
    }

    static void clear(CliInvocationContext session, OverrideScope scope) {
        AnswerHeader header = session.client().clearOverride(scope);
        session.print(
                WriteResultJson.of(scope).put("revision", header.revision()),
                "Cleared the override of " + scope + ": revision " + header.revision());
    }
}
