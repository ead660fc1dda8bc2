package io.serviceregistry.cli.agent.consul;

import io.serviceregistry.cli.agent.consul.config.ConsulFields;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.text.SecretRedactor;
import io.serviceregistry.internal.output.LogRateLimiter;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Logs the registrations that the agent's Consul API rejects, because clients such as Patroni and Spring Cloud Consul ignore the error.
 * The agent's log escapes control characters. Thread-safe.
 */
public final class RejectedRegistrationLog {
    private static final int MAX_NAME_CHARS = 100;
    private static final int MAX_REASON_CHARS = 500;

    private final LogRateLimiter limiter;
    private final Consumer<String> log;

    RejectedRegistrationLog(LogRateLimiter limiter, Consumer<String> log) {
        this.limiter = limiter;
        this.log = log;
    }

    /** Runs a registration, and logs it if it is rejected. {@code body} is parsed only then. */
    public CompletableFuture<ConsulReply> around(
            Supplier<ConsulFields> body, Supplier<CompletableFuture<ConsulReply>> register) {
        try {
            return register.get().thenApply(reply -> {
                if (!reply.isOk()) {
                    onRejected(body, reply.body());
                }
                return reply;
            });
        } catch (ConsulRequestException | DefinitionException e) {
            onRejected(body, String.valueOf(e.getMessage()).replaceFirst("^request: ", ""));
            throw e;
        }
    }

    private void onRejected(Supplier<ConsulFields> body, String reason) {
        String line = "warning: Rejected the Consul registration of " + nameIn(body) + ": "
                + shortened(SecretRedactor.message(reason.strip()), MAX_REASON_CHARS);
        if (limiter.admit(line)) {
            log.accept(line);
        }
    }

    private static String nameIn(Supplier<ConsulFields> body) {
        try {
            return '"' + shortened(body.get().text("name"), MAX_NAME_CHARS) + '"';
        } catch (ConsulRequestException | DefinitionException unreadable) {
            return "an unreadable name";
        }
    }

    private static String shortened(String text, int maxChars) {
        return text.length() > maxChars ? text.substring(0, maxChars) + "..." : text;
    }
}
