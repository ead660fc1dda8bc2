package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.ExplanationJson;
import io.serviceregistry.cli.output.text.ExplanationFormatter;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.TrafficExplanation;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of the output of {@code instance} and {@code discover} that explains why instances get no calls. Their lookup has already
 * succeeded, so a missing explanation never fails the command.
 *
 * @param explanation null if there is none
 * @param notice the reason why there is none, or empty if that is not worth a message
 */
record ExplanationOutput(
        CliInvocationContext session, @Nullable TrafficExplanation explanation, String notice) {

    /** Requests the explanation. A failure is reported only if the lookup suggests that there is a cause. */
    static ExplanationOutput fetch(
            CliInvocationContext session, boolean causeExpected, Supplier<TrafficExplanation> request) {
        try {
            return new ExplanationOutput(session, request.get(), "");
        } catch (RegistryException e) {
            String notice = "Cannot show why an instance gets no calls: " + e.getMessage();
            return new ExplanationOutput(session, null, causeExpected ? notice : "");
        }
    }

    boolean hasCauses() {
        return explanation != null && !explanation.causes().isEmpty();
    }

    ObjectNode addTo(ObjectNode json) {
        return json.set(
                "explanation", explanation == null ? json.nullNode() : ExplanationJson.of(explanation, this::adapt));
    }

    void printForInstance() {
        if (explanation != null) {
            session.terminal().print(ExplanationFormatter.ofInstance(explanation, this::adapt));
        }
        printNotice();
    }

    /** Prints to standard error, so that a script that searches the list for an id does not find an excluded instance. */
    void printForService() {
        if (explanation != null) {
            session.terminal().flush();
            ExplanationFormatter.ofService(explanation, this::adapt).forEach(session.terminal()::notice);
        }
        printNotice();
    }

    private void printNotice() {
        if (!notice.isEmpty()) {
            session.terminal().flush();
            session.terminal().notice(TerminalEscaper.escape(notice));
        }
    }

    private String adapt(String command) {
        return session.suggestForSameCluster(command.replaceFirst("^registryctl ", ""));
    }
}
