package io.serviceregistry.node.protocol.simple;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.operation.RenewByKeyOperation;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Handles register, heartbeat and deregister in the simple HTTP API. Clients use no lease ids: naming an instance is enough to renew or
 * remove it, and the last registration wins.
 */
record SimpleRegistrationHandler(RegistrationOperations registrations, RenewByKeyOperation renewals) {
    private static final long ANY_LEASE = 0;

    CompletableFuture<HttpResponse> register(ApiCaller caller, LenientJsonObject body) {
        return handle(
                body,
                target -> registrations
                        .register(caller, null, RegistrationBodyMapper.draft(target, body), Condition.NONE, 0)
                        .thenApply(registered -> registered(target)));
    }

    CompletableFuture<HttpResponse> renew(ApiCaller caller, LenientJsonObject body) {
        return handle(
                body,
                target -> renewals.renew(caller, target.key())
                        .thenApply(done ->
                                statusResponse(target, "ok", "Heartbeat of " + service(target) + " received from")));
    }

    CompletableFuture<HttpResponse> deregister(ApiCaller caller, LenientJsonObject body) {
        return handle(
                body,
                target -> registrations
                        .deregister(caller, null, target.key(), ANY_LEASE)
                        .thenApply(position -> deregistered(target)));
    }

    HttpResponse renewById(ServiceRequestContext ctx, String id) {
        ApiCaller caller = HttpCallerResolver.of(ctx);
        return byId(id, key -> renewals.renew(caller, key).thenApply(done -> statusResponse(id, "ok")));
    }

    HttpResponse deregisterById(ServiceRequestContext ctx, String id) {
        ApiCaller caller = HttpCallerResolver.of(ctx);
        return byId(
                id,
                key -> registrations
                        .deregister(caller, null, key, ANY_LEASE)
                        .thenApply(position -> statusResponse(id, "deregistered")));
    }

    /** Runs the call on the instance that the body identifies, and reports errors with the field names of that body. */
    private static CompletableFuture<HttpResponse> handle(
            LenientJsonObject body, Function<SimpleApiInstanceRef, CompletableFuture<HttpResponse>> call) {
        SimpleApiBodyFormat format = SimpleApiBodyFormat.detect(body);
        return SimpleApiResponses.catching(
                () -> call.apply(SimpleApiInstanceRef.read(format, body)),
                failure -> errorResponse(format, body, failure));
    }

    private static HttpResponse errorResponse(SimpleApiBodyFormat format, LenientJsonObject body, Throwable failure) {
        if (!(ApiErrors.cause(failure) instanceof FieldValidationException invalid)) {
            return ProblemMapper.httpResponse(failure, CallKind.WRITE);
        }
        FieldValidationException named = ErrorFieldNameMapper.of(format, body, invalid);
        return format == SimpleApiBodyFormat.NAME_ADDRESS
                ? SimpleApiResponses.text(HttpStatus.BAD_REQUEST, "Invalid request data: " + named.getMessage())
                : ProblemMapper.httpResponse(named, CallKind.WRITE);
    }

    /** Runs the call on the instance with this id. An id of another format gets 404 rather than 400, so that the client registers again. */
    private static HttpResponse byId(String id, Function<InstanceKey, CompletableFuture<HttpResponse>> call) {
        return QualifiedInstanceIds.parse(id)
                .map(key -> SimpleApiResponses.respond(CallKind.WRITE, () -> call.apply(key)))
                .orElseGet(() -> SimpleApiResponses.notFound("no instance has the id " + MessageEscaper.quote(id)));
    }

    private static HttpResponse registered(SimpleApiInstanceRef target) {
        if (target.format() == SimpleApiBodyFormat.NAME_ADDRESS) {
            return SimpleApiResponses.text(HttpStatus.OK, "Service " + service(target) + " registered.");
        }
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (target.format() == SimpleApiBodyFormat.NAME_HOST_PORT) {
            json.put("id", QualifiedInstanceIds.of(target.key()));
        }
        json.put("status", "registered");
        json.put("message", "Service " + service(target) + " registered at " + target.address());
        return SimpleApiResponses.ok(json);
    }

    private static HttpResponse deregistered(SimpleApiInstanceRef target) {
        return target.format() == SimpleApiBodyFormat.NAME_ADDRESS
                ? SimpleApiResponses.text(HttpStatus.OK, "Service " + service(target) + " deregistered.")
                : statusResponse(target, "deregistered", "Service " + service(target) + " deregistered at");
    }

    private static HttpResponse statusResponse(SimpleApiInstanceRef target, String status, String message) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("status", status);
        return SimpleApiResponses.ok(json.put("message", message + ' ' + target.address()));
    }

    private static HttpResponse statusResponse(String id, String status) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        return SimpleApiResponses.ok(json.put("id", id).put("status", status));
    }

    private static String service(SimpleApiInstanceRef target) {
        return target.key().service().service();
    }
}
