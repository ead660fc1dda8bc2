package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.internal.consul.ConsulServiceDefinition;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulDatacenters;
import io.serviceregistry.node.protocol.consul.kv.ConsulKvStore;
import io.serviceregistry.node.protocol.consul.model.CheckRestarts;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulCheckDefinition;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves {@code catalog/register} and {@code catalog/deregister}, which change a node, one of its services, and checks of both. */
record ConsulCatalogHandler(
        ConsulWriteRetrier retrier,
        ConsulRegistrationHandler services,
        ConsulNodeHandler nodes,
        ConsulDatacenters datacenters,
        Optional<ConsulKvStore> store) {

    private static final String NODE_CHECKS = "";

    /**
     * The parsed body of {@code catalog/register}.
     *
     * @param service null if the request has no service
     * @param checks the checks other than those of {@code service}, by service id or {@link #NODE_CHECKS}
     */
    private record Request(
            ConsulInstanceData.Node node,
            boolean skipNode,
            @Nullable ConsulRegistration service,
            Map<String, List<ConsulCheckDefinition>> checks) {}

    CompletableFuture<Void> register(ConsulRequest call) {
        Request request = parse(call.body());
        return retrier.write(call, authorized -> {
            String name = request.node().name();
            // Reject what can be rejected before the first write, because the writes are not atomic.
            request.checks().keySet().stream()
                    .filter(id -> !id.equals(NODE_CHECKS))
                    .forEach(id -> ConsulRegistrationHandler.requireService(authorized, name, id));
            ConsulInstanceData.Node node = resolveNode(call, authorized, request);
            ConsulRegistration service = request.service() == null
                    ? null
                    : request.service()
                            .withNode(new ConsulInstanceData.Node(name, node.address(), node.meta())
                                    .asExternal(isExternal(authorized, request, request.service())));
            if (service != null && !mayRegister(authorized, service)) {
                return services.register(call, authorized, service, check -> true); // fails with the missing permission
            }
            return storeNode(call, authorized, request, node).thenCompose(current -> {
                CompletableFuture<?> done = service == null
                        ? completedFuture(true)
                        : services.register(call, current, service, check -> true);
                for (Map.Entry<String, List<ConsulCheckDefinition>> checks :
                        request.checks().entrySet()) {
                    if (!checks.getKey().equals(NODE_CHECKS)) {
                        // Each write needs its own retries, or a conflict would repeat the earlier ones.
                        done = done.thenCompose(before -> addChecks(call, name, checks.getKey(), checks.getValue()));
                    }
                }
                return done;
            });
        });
    }

    /** Serves {@code catalog/deregister}. Unlike in Consul, it fails if the service, check or node does not exist. */
    CompletableFuture<Void> deregister(ConsulRequest call) {
        ConsulJsonObject body = call.body();
        String node = nodeName(body);
        String serviceId = body.text("ServiceID");
        String checkId = body.text("CheckID");
        // Reject unknown fields: a misspelled ServiceID would deregister the whole node.
        body.requireAllRead("Address", "Token", "WriteRequest");
        // Consul's Go client sends both ids as empty strings to remove a node. A single one is an unset variable.
        if ((serviceId + checkId).isEmpty() && body.isPresent("ServiceID") != body.isPresent("CheckID")) {
            throw ConsulApiException.invalid((body.isPresent("ServiceID") ? "ServiceID" : "CheckID")
                    + " is empty: to deregister the node with all its services, omit the field");
        }
        return retrier.write(call, authorized -> {
            if (!serviceId.isEmpty()) {
                return services.removeService(call, authorized, node, serviceId);
            }
            if (!checkId.isEmpty()) {
                return services.removeCheck(call, authorized, node, checkId);
            }
            List<ConsulInstance> listings =
                    authorized.requireWritableNode(call, node).toList();
            boolean exists = !listings.isEmpty()
                    || authorized.catalog().findStoredNode(node).isPresent();
            return nodes.remove(
                            call,
                            authorized,
                            node,
                            () -> ConsulWriteRetrier.sequentially(
                                    listings.stream(), listing -> services.remove(call, listing)))
                    .thenCompose(removed -> store.map(sessions -> sessions.onNodeDeregistered(call.caller(), node))
                            .orElse(completedFuture(false)))
                    .thenAccept(hadSessions -> {
                        if (!exists && !hadSessions) {
                            throw ConsulApiException.unknownNode(node);
                        }
                    });
        });
    }

    private Request parse(ConsulJsonObject body) {
        Stream.concat(Stream.of(body, body.object("Service")), ConsulRegistration.checksOf(body).stream())
                .forEach(ConsulJsonObject::requireLocalScope);
        ConsulInstanceData.Node node =
                ConsulInstanceData.Node.read(nodeName(body), body, "NodeMeta").asExternal(true);
        Map<String, List<ConsulCheckDefinition>> checks = new TreeMap<>();
        for (ConsulJsonObject check : ConsulRegistration.checksOf(body)) {
            checks.computeIfAbsent(check.text("ServiceID"), first -> new ArrayList<>())
                    .add(ConsulCheckDefinition.passive(check));
        }
        ConsulJsonObject given = body.object("Service");
        boolean skipNode = body.flag("SkipNodeUpdate");
        if (given.isEmpty()) {
            return new Request(node, skipNode || node.address().isEmpty(), null, checks);
        }
        ConsulRegistration service = ConsulRegistration.of(
                node,
                ConsulServiceDefinition.read(
                        given, ConsulRegistrationHandler.CATALOG_NAME_FIELD, given.text("Service")));
        List<ConsulCheckDefinition> own =
                Objects.requireNonNullElse(checks.remove(service.service().id()), List.of());
        return new Request(node, skipNode, service.with(own), checks);
    }

    /** Returns the fields that the node has after the request. Its address may be empty only if the service has its own. */
    private static ConsulInstanceData.Node resolveNode(
            ConsulRequest call, AuthorizedConsulCatalog authorized, Request request) {
        ConsulInstanceData.Node given = request.node();
        ConsulInstanceData.Node existing = authorized.findNode(given.name()).orElse(given);
        ConsulInstanceData.Node node = request.skipNode()
                ? existing
                : given.withAddress(given.address().isEmpty() ? existing.address() : given.address());
        if (!node.address().isEmpty()) {
            authorized.requireMayUseAddress(call, node.name(), node.address());
        } else if (needsStoredNode(request)
                || (request.service() != null && request.service().host().isEmpty())) {
            throw ConsulApiException.invalid("Must provide address: set Address");
        }
        return node;
    }

    /** Returns false if the request only edits a service of an agent endpoint, which must keep its node's {@code serfHealth}. */
    private static boolean isExternal(AuthorizedConsulCatalog authorized, Request request, ConsulRegistration service) {
        return !request.skipNode()
                || authorized
                        .find(request.node().name(), service.service().id())
                        .filter(ConsulInstance::followsNode)
                        .map(old -> old.document().node().external())
                        .orElse(true);
    }

    /** Returns true if the request has no effect unless the node is stored. */
    private static boolean needsStoredNode(Request request) {
        return request.checks().containsKey(NODE_CHECKS)
                || (request.service() == null && request.checks().isEmpty());
    }

    /** Validates a service, and returns true if the caller may register it. */
    private static boolean mayRegister(AuthorizedConsulCatalog authorized, ConsulRegistration service) {
        InstanceKey key = service.toValidDraft(
                        authorized.catalog().namespace(), ConsulRegistrationHandler.CATALOG_NAME_FIELD)
                .key();
        return authorized.readView().permissions().allows(RequiredPermission.of(AccessVerb.REGISTER, key.service()));
    }

    /** Stores the node, unless the request only registers a service or its checks and the caller lacks the permission for the node. */
    private CompletableFuture<AuthorizedConsulCatalog> storeNode(
            ConsulRequest call, AuthorizedConsulCatalog authorized, Request request, ConsulInstanceData.Node node) {
        boolean keep = request.skipNode() && authorized.findNode(node.name()).isPresent();
        if (!needsStoredNode(request) && (keep || node.address().isEmpty() || !authorized.mayWriteNode(node.name()))) {
            return completedFuture(authorized);
        }
        ConsulRegistration current = ConsulNodeHandler.current(authorized, request.node());
        // The id decides whose heartbeats are accepted, so another one would lock the agent out.
        ConsulInstanceData.Node fields = authorized
                .catalog()
                .findStoredNode(node.name())
                .filter(StoredConsulNode::hasAgent)
                .map(stored -> node.withId(stored.data().id()))
                .orElse(node);
        List<ConsulCheckDefinition> checks = request.checks().getOrDefault(NODE_CHECKS, List.of());
        return nodes.put(
                call,
                authorized,
                ConsulNodeHandler.withChecks(keep ? current : current.withNode(fields), checks),
                CheckRestarts.of(checks));
    }

    private CompletableFuture<Void> addChecks(
            ConsulRequest call, String node, String serviceId, List<ConsulCheckDefinition> checks) {
        return retrier.write(
                call,
                authorized -> services.addChecks(
                        call,
                        authorized,
                        ConsulRegistrationHandler.requireService(authorized, node, serviceId),
                        checks));
    }

    private String nodeName(ConsulJsonObject body) {
        datacenters.requireLocal(body.text("Datacenter"));
        if (body.text("Node").isEmpty()) {
            throw ConsulApiException.invalid("Must provide node: set Node");
        }
        return body.text("Node");
    }
}
