package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.OverrideText;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.OverrideAnswer;
import io.serviceregistry.client.OverrideRequest;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.RegistryClient;

/** Sets or clears a status override and prints the result. Shared by the {@code override} and {@code drain} commands. */
final class OverrideActions {
    private OverrideActions() {}

    static int set(CliSession session, OverrideRequest request) {
        try (RegistryClient client = session.connect()) {
            OverrideAnswer response = client.overrideStatus(request);
            ObjectNode json = WriteResultJson.of(request.scope())
                    .put("status", request.status().name())
                    .put("revision", response.header().revision());
            response.registered().ifPresent(registered -> json.put("registered", registered));
            session.print(json, () -> session.terminal().print(OverrideText.set(request, response)));
        }
        return 0;
    }

    static int clear(CliSession session, OverrideScope scope) {
        try (RegistryClient client = session.connect()) {
            AnswerHeader header = client.clearOverride(scope);
            session.print(
                    WriteResultJson.of(scope).put("revision", header.revision()),
                    () -> session.terminal()
                            .print("Cleared the override of " + scope + ": revision " + header.revision()));
        }
        return 0;
    }
}
