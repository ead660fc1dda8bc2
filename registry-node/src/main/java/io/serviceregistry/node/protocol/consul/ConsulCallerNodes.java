package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.config.section.ConsulConfig;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Chooses the Consul node of a caller that names none: its address, or the one node that all such callers share. If that choice makes
 * a request miss its service, the error says so. Thread-safe and non-blocking.
 *
 * <p>A service from before the shared node was configured is on the node of its caller's address. That caller still reaches it by its id,
 * and moves it by registering it again.
 *
 * @param sharedName the name of the shared node, or empty if there is none
 */
record ConsulCallerNodes(
        String sharedName,
        ConsulCatalogCache catalogs,
        ConsulWriteRetrier retrier,
        RegistrationOperations registrations) {
    /** Maximum number of instances with the requested id that are searched for that error. Every host may use the same id. */
    private static final int MAX_SCANNED_INSTANCES = 16;

    /** The service or check that a request names by its id. */
    private record Subject(boolean isCheck, String id) {
        boolean isOn(ConsulCatalog catalog, String node) {
            return (isCheck ? catalog.withCheck(node, id) : catalog.withId(node, id))
                    .findAny()
                    .isPresent();
        }

        boolean isOn(Optional<ConsulCatalog> catalog, ConsulRequest call) {
            return catalog.isPresent() && isOn(catalog.get(), call.node().name());
        }

        Stream<ConsulInstance> onAnyNode(ConsulCatalog catalog) {
            return isCheck ? catalog.withCheckOnAnyNode(id) : catalog.withIdOnAnyNode(id);
        }
    }

    /** Runs an operation on the caller's node. Unless the caller has {@code named} one, the node of {@code call} is its address. */
    CompletableFuture<HttpResponse> serve(ConsulOperation operation, ConsulRequest call, boolean named) {
        if (call.route().equals("agent/heartbeat")
                && !sharedName.isEmpty()
                && (!named || call.node().name().equals(sharedName))) {
            // The agent would remove the services of all other callers, and its death would make them critical.
            throw ConsulApiException.invalid("An agent cannot use the Consul node " + MessageEscaper.quote(sharedName)
                    + ", which is " + ConsulConfig.SHARED_NODE_NAME + ": give the agent another node name");
        }
        if (named) {
            return operation.handler().apply(call);
        }
        ConsulRequest placed = sharedName.isEmpty()
                ? call
                : call.withNode(
                        new ConsulInstanceData.Node(sharedName, call.node().address(), Map.of()));
        if (call.route().equals("agent/service/register")
                && !placed.node().name().equals(call.node().name())) {
            return operation
                    .handler()
                    .apply(placed)
                    .thenCompose(response -> removeEarlier(call).thenApply(done -> response));
        }
        Subject subject = findSubject(call).orElse(null);
        if (subject == null) {
            return operation.handler().apply(placed);
        }
        Optional<ConsulCatalog> known = catalogs.findCurrent();
        return !sharedName.isEmpty() && subject.isOn(known, call) && !subject.isOn(known, placed)
                ? serveById(operation, subject, known, call, placed)
                : serveById(operation, subject, known, placed, call);
    }

    /**
     * Runs an operation on the {@code expected} node, which was chosen from the {@code known} catalog. That may lag, and the operation's
     * own read updates it. If this reveals the subject on the {@code other} node, the operation runs again there.
     */
    private CompletableFuture<HttpResponse> serveById(
            ConsulOperation operation,
            Subject subject,
            Optional<ConsulCatalog> known,
            ConsulRequest expected,
            ConsulRequest other) {
        boolean absentFromOther = !other.node().name().equals(expected.node().name()) && !subject.isOn(known, other);
        return operation.handler().apply(expected).exceptionallyCompose(failure -> {
            if (!(ApiErrors.cause(failure) instanceof ConsulApiException rejection)) {
                return failedFuture(failure);
            }
            return absentFromOther && isOn(subject, other)
                    // A blocking query may already have waited.
                    ? operation.handler().apply(other.withoutParameter("hash"))
                    : explain(rejection, expected, subject).thenCompose(CompletableFuture::failedFuture);
        });
    }

    private boolean isOn(Subject subject, ConsulRequest call) {
        return subject.isOn(catalogs.findCurrent(), call);
    }

    private static Optional<Subject> findSubject(ConsulRequest call) {
        if (call.route().equals("agent/check/register")) {
            try {
                return Optional.of(call.body().text("ServiceID"))
                        .filter(id -> !id.isEmpty())
                        .map(id -> new Subject(false, id));
            } catch (RuntimeException malformed) {
                return Optional.empty(); // the handler rejects the body, and logs that
            }
        }
        boolean byId = call.route().startsWith("agent/")
                && !call.name().isEmpty()
                && !call.route().endsWith("/name/");
        return byId ? Optional.of(new Subject(call.route().startsWith("agent/check/"), call.name())) : Optional.empty();
    }

    /** Removes the service that was just registered on the shared node from the node of the caller's address. */
    private CompletableFuture<Void> removeEarlier(ConsulRequest call) {
        ConsulJsonObject body = call.body();
        String id = body.text("ID").isEmpty() ? body.text("Name") : body.text("ID");
        String node = call.node().name();
        if (!isOn(new Subject(false, id), call)) {
            return completedFuture(null);
        }
        return retrier.write(
                call,
                authorized -> ConsulWriteRetrier.sequentially(
                        authorized
                                .writable(authorized.catalog().withId(node, id))
                                .filter(ConsulCallerNodes::isAgentless),
                        old -> registrations.deregister(call.caller(), null, old.key(), old.leaseId())));
    }

    /** Adds the node that has the subject to an error, if that is the node of another caller, and this caller may see the subject. */
    private CompletableFuture<ConsulApiException> explain(
            ConsulApiException error, ConsulRequest call, Subject subject) {
        List<ConsulInstance> elsewhere =
                catalogs
                        .findCurrent()
                        .filter(catalog -> !subject.isOn(catalog, call.node().name()))
                        .stream()
                        .flatMap(subject::onAnyNode)
                        .limit(MAX_SCANNED_INSTANCES)
                        .filter(ConsulCallerNodes::isAgentless)
                        .toList();
        if (elsewhere.isEmpty()) {
            return completedFuture(error);
        }
        return catalogs.read(call.caller(), ReadConsistencyParameters.LOCAL, RequiredPermission.ANY_GRANT)
                .thenApply(authorized -> authorized
                        .visibleToAgent(elsewhere.stream())
                        .findFirst()
                        .map(other -> new ConsulApiException(
                                error.status(),
                                error.getMessage()
                                        + " (The ID is on the Consul node " + MessageEscaper.quote(other.node())
                                        + ", and the caller is on "
                                        + MessageEscaper.quote(call.node().name())
                                        + ". To reach that node, put /_node/NAME before /v1."
                                        + " If these callers shared one Consul address, set "
                                        + ConsulConfig.SHARED_NODE_NAME + ".)"))
                        .orElse(error))
                .exceptionally(unreadable -> error);
    }

    /** Returns true if a caller without an agent registered the service through the agent endpoints. */
    private static boolean isAgentless(ConsulInstance listing) {
        return listing.followsNode()
                && !listing.document().node().external()
                && (listing.storedNode() == null || !listing.storedNode().hasAgent());
    }
}
