package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.protocol.common.RateLimitedLog;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Logs the registrations that the Consul API rejects, because clients such as Patroni and Spring Cloud Consul ignore the error. */
record RejectedRegistrationLog(RateLimitedLog log) {
    /** The statuses with which a registration fails however often it is repeated. */
    private static final Set<Integer> FINAL_STATUSES = Set.of(400, 403, 404, 409, 413);

    /** Returns a handler that runs a registration, and logs it if it is rejected. */
    Function<ConsulRequest, CompletableFuture<Void>> around(Function<ConsulRequest, CompletableFuture<Void>> register) {
        return call -> completedFuture(call).thenCompose(register).whenComplete((done, failure) -> {
            if (failure != null) {
                onFailure(call, ConsulApiException.of(failure));
            }
        });
    }

    private void onFailure(ConsulRequest call, ConsulApiException error) {
        if (FINAL_STATUSES.contains(error.status())) {
            log.warn("Rejected the Consul registration of %s from %s (%s): %d %s"
                    .formatted(
                            nameIn(call),
                            call.caller().address(),
                            call.route(),
                            error.status(),
                            MessageEscaper.escapeMessage(String.valueOf(error.getMessage()))));
        }
    }

    private static String nameIn(ConsulRequest call) {
        try {
            ConsulJsonObject body = call.body();
            return MessageEscaper.quote(
                    call.route().startsWith("catalog/")
                            ? body.object("Service").text("Service", body.text("Node"))
                            : body.text("Name"));
        } catch (ConsulApiException | FieldValidationException unreadable) {
            return "an unreadable name";
        }
    }
}
