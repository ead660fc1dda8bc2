package io.serviceregistry.node.protocol.consul.kv;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.operation.LockOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.LockAndKeyValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.NamespaceSelector;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulIndexes;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulReadOptions;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Serves {@code /v1/session}. Every request needs the LOCK permission on the native name of its session. Thread-safe and non-blocking. */
record ConsulSessionHandler(ApiOperations operations, ConsulCatalogCache catalogs, ConsulKvResponses responses) {
    /** Estimated size of a session's JSON, in bytes. */
    private static final int SESSION_BYTES = 400;

    CompletableFuture<HttpResponse> create(ConsulRequest call) {
        JsonNode body = call.json();
        ConsulSession requested = ConsulSession.parse(body, call.node().name());
        String behavior = new ConsulJsonObject("body", body).text("Behavior");
        RequiredPermission need = RequiredPermission.onName(
                AccessVerb.LOCK,
                LockAndKeyValidator.name("Node", ConsulSession.nativeName(catalogs.namespace(), requested.node())));
        return catalogs.read(call.caller(), ReadConsistencyParameters.LINEARIZABLE, need)
                .thenApplyAsync(
                        before -> requested.createdIn(
                                before.catalog(), call.node().name()),
                        responses.lookups())
                .thenCompose(session -> operations
                        .locks()
                        .openSession(call.caller(), null, session.toSpec(catalogs.namespace(), behavior))
                        .thenCompose(opened -> confirm(call, session, opened)));
    }

    /** Renews a session. The lookup uses the rate limit of renewals, so that a caller's other reads cannot make its sessions expire. */
    CompletableFuture<HttpResponse> renew(ConsulRequest call) {
        long id = ConsulSession.id(call.name());
        return findForWrite(call, id, ReadConsistencyParameters.LOCAL)
                .thenCompose(local -> local.isPresent()
                        ? completedFuture(local)
                        : findForWrite(call, id, ReadConsistencyParameters.LINEARIZABLE))
                .thenCompose(found -> {
                    LockSession session = found.orElseThrow(() -> notFound(call));
                    return operations
                            .registrations()
                            .renew(call.caller(), new long[] {id})
                            .thenApply(renewed -> {
                                if (!renewed.exceptions().unknown().isEmpty()) {
                                    throw notFound(call);
                                }
                                return ConsulKvResponses.small(List.of(ConsulSession.toJson(
                                        session,
                                        ConsulIndexes.of(operations.keys().localView()))));
                            });
                });
    }

    CompletableFuture<HttpResponse> destroy(ConsulRequest call) {
        return close(operations.locks(), call.caller(), catalogs.namespace(), ConsulSession.id(call.name()))
                .thenApply(closed -> ConsulKvResponses.small(true));
    }

    /** Destroys the sessions of a Consul node that the caller may use, one at a time. Returns true if there were any. */
    CompletableFuture<Boolean> destroyAll(ApiCaller caller, String node) {
        QualifiedName name = ConsulSession.nativeName(catalogs.namespace(), node);
        return operations
                .discovery()
                .catalog()
                .viewToWrite(caller, ReadConsistencyParameters.LINEARIZABLE, RequiredPermission.ANY_GRANT)
                .thenComposeAsync(
                        from -> {
                            CompletableFuture<Boolean> done = completedFuture(false);
                            for (LockSession session : visible(from)
                                    .filter(each -> each.spec().name().equals(name)
                                            && ConsulSession.of(each).node().equals(node))
                                    .toList()) {
                                done = done.thenCompose(before ->
                                                close(operations.locks(), caller, name.namespace(), session.id()))
                                        .thenApply(closed -> true);
                            }
                            return done;
                        },
                        responses.lists());
    }

    CompletableFuture<HttpResponse> info(ConsulRequest call) {
        return read(call).thenCompose(from -> {
            Stream<LockSession> found =
                    from.view().locks().findSession(catalogs.namespace(), ConsulSession.id(call.name())).stream()
                            .filter(session ->
                                    LockOperations.mayUse(from, session.spec().name()));
            return respond(call, from, responses.lookups(), 1, found);
        });
    }

    CompletableFuture<HttpResponse> list(ConsulRequest call, Predicate<ConsulSession> filter) {
        return read(call)
                .thenCompose(from -> respond(
                        call,
                        from,
                        responses.lists(),
                        from.view().locks().sessions().size(),
                        visible(from).filter(session -> filter.test(ConsulSession.of(session)))));
    }

    /** Closes a session. Succeeds if it has already ended. */
    static CompletableFuture<Void> close(LockOperations locks, ApiCaller caller, String namespace, long id) {
        return completedFuture(id)
                .thenCompose(closing -> locks.closeSession(caller, null, namespace, closing, 0))
                .thenRun(() -> {})
                .exceptionallyCompose(
                        failure -> ConsulKeyWriter.findRejection(failure, RejectionReason.SESSION_NOT_FOUND)
                                        .isPresent()
                                ? completedFuture(null)
                                : failedFuture(failure));
    }

    /**
     * Returns the id of a new session, unless its node or checks failed between their validation and the write. The {@link
     * ConsulSessionInvalidator} would not notice that, because the session did not exist when the catalog changed.
     */
    private CompletableFuture<HttpResponse> confirm(
            ConsulRequest call, ConsulSession session, LockOperations.OpenedSession opened) {
        return catalogs.atLeast(opened.position().revision())
                .thenComposeAsync(
                        catalog -> {
                            String failure = session.findFailure(catalog, catalog.checkStatuses(session.node()))
                                    .orElse(null);
                            if (failure == null) {
                                return completedFuture(
                                        ConsulKvResponses.small(Map.of("ID", ConsulSession.uuid(opened.sessionId()))));
                            }
                            return close(operations.locks(), call.caller(), catalogs.namespace(), opened.sessionId())
                                    .thenCompose(closed -> failedFuture(new ConsulApiException(500, failure)));
                        },
                        responses.lookups());
    }

    private CompletableFuture<Optional<LockSession>> findForWrite(
            ConsulRequest call, long id, ReadConsistencyParameters consistency) {
        RequiredPermission need =
                RequiredPermission.of(AccessVerb.LOCK, AccessScope.anyServiceIn(catalogs.namespace()));
        return operations
                .discovery()
                .catalog()
                .viewToWrite(call.caller(), consistency, need)
                .thenApply(from -> from.view().locks().findSession(catalogs.namespace(), id));
    }

    private CompletableFuture<AuthorizedReadView> read(ConsulRequest call) {
        ConsulReadOptions options = ConsulReadOptions.of(call);
        Predicate<CatalogView> isChanged = view -> options.stale()
                ? index(view) > options.index()
                        || ConsulIndexes.of(view)
                                .isForeign(options, view.locks().revision())
                : index(view) != options.index();
        return operations
                .locks()
                .view(
                        call.caller(),
                        catalogs.namespace(),
                        options.consistency(),
                        responses.waitFor(
                                call,
                                options,
                                isEverywhere() ? ChangeTopic.ALL_SESSIONS : ChangeTopic.sessions(catalogs.namespace()),
                                isChanged));
    }

    private CompletableFuture<HttpResponse> respond(
            ConsulRequest call, AuthorizedReadView from, Executor thread, long count, Stream<LockSession> sessions) {
        ResponseHeadersBuilder headers = responses.headers(HttpStatus.OK, call, from, index(from.view()));
        return ConsulKvResponses.sendJson(
                call, thread, (count + 1) * SESSION_BYTES, headers, ConsulKvResponses.array(sessions.map(session -> {
                    ObjectNode json = ConsulSession.toJson(session, ConsulIndexes.of(from.view()));
                    return isEverywhere()
                            ? json.put("Namespace", session.spec().name().namespace())
                            : json;
                })));
    }

    private boolean isEverywhere() {
        return NamespaceSelector.isAll(catalogs.namespace());
    }

    private Stream<LockSession> visible(AuthorizedReadView from) {
        return from.view()
                .locks()
                .openSessionsAfter(0)
                .filter(session -> NamespaceSelector.covers(
                                catalogs.namespace(), session.spec().name().namespace())
                        && LockOperations.mayUse(from, session.spec().name()));
    }

    /** Clients treat an index of 0 as an error. */
    private static long index(CatalogView view) {
        return Math.max(1, ConsulIndexes.of(view).toIndex(view.locks().revision()));
    }

    private static ConsulApiException notFound(ConsulRequest call) {
        return new ConsulApiException(404, "Session id '" + MessageEscaper.escapeMessage(call.name()) + "' not found");
    }
}
