package io.serviceregistry.cli.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.output.OverrideText;
import io.serviceregistry.cli.output.WriteJson;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.OverrideAnswer;
import io.serviceregistry.client.OverrideRequest;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.RegistryClient;

/** Sets or clears a status override and prints the result. Shared by the {@code override} and {@code drain} commands. */
final class OverrideCalls {
    private OverrideCalls() {}

    static int set(Session session, OverrideRequest request) {
        try (RegistryClient client = session.connect()) {
            OverrideAnswer answer = client.overrideStatus(request);
            ObjectNode json = WriteJson.of(request.scope())
                    .put("status", request.status().name())
                    .put("revision", answer.header().revision());
            answer.registered().ifPresent(registered -> json.put("registered", registered));
            session.answer(json, () -> session.terminal().answer(OverrideText.set(request, answer)));
        }
        return 0;
    }

    static int clear(Session session, OverrideScope scope) {
        try (RegistryClient client = session.connect()) {
            AnswerHeader header = client.clearOverride(scope);
            session.answer(
                    WriteJson.of(scope).put("revision", header.revision()),
                    () -> session.terminal()
                            .answer("Cleared the override of " + scope + ": revision " + header.revision()));
        }
        return 0;
    }
}
