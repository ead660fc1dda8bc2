package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.api.operation.ProbeAuthorizer;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.protocol.common.ConditionalWrites;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulNodeSynchronizer;
import io.serviceregistry.node.protocol.consul.model.CheckRestarts;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulCheckDefinition;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Writes {@linkplain StoredConsulNode stored Consul nodes}, and serves the endpoints through which an agent maintains its node.
 *
 * <p>A write needs the permission for the node's name. The state machine does not know that rule, so the write is authorized and audited
 * here, and then submitted with the registry node's own credentials.
 */
record ConsulNodeHandler(
        ConsulWriteRetrier retrier, RegistrationOperations registrations, ConsulNodeSynchronizer synchronizer) {

    /** {@code serfHealth} comes first, because the first TTL check becomes the lease. */
    private static final Comparator<ConsulCheckDefinition> CHECK_ORDER = Comparator.comparing(
                    (ConsulCheckDefinition check) -> !isSerfHealth(check))
            .thenComparing(check -> check.label().id());

    /** Serves {@code agent/heartbeat}: creates or updates the node if necessary, and otherwise only renews its lease. */
    CompletableFuture<Void> heartbeat(ConsulRequest call) {
        ConsulJsonObject body = call.body();
        long ttlMillis = body.millis("TTL");
        if (ttlMillis < InstanceValidator.MIN_TTL_MILLIS || ttlMillis > InstanceValidator.MAX_TTL_MILLIS) {
            throw ConsulApiException.invalid("Invalid TTL (expected: a duration of 1s to 24h)");
        }
        ConsulInstanceData.Node given = call.node().updatedBy(body);
        body.requireAllRead();
        return retrier.write(call, authorized -> {
            StoredConsulNode stored =
                    authorized.catalog().findStoredNode(given.name()).orElse(null);
            if (stored != null && stored.hasOtherAgentThan(given.id()) && authorized.mayWriteNode(given.name())) {
                throw new ConsulApiException(
                        409,
                        "The node name " + MessageEscaper.quote(given.name()) + " belongs to another agent, at "
                                + stored.data().address()
                                + ": give one of them another name, or wait until it has stopped");
            }
            ConsulInstanceData.Node node =
                    stored != null && stored.isDefined() ? stored.data().updatedBy(body) : given;
            if (stored != null && authorized.mayWriteNode(node.name()) && stored.canRenew(node, ttlMillis)) {
                return ConditionalWrites.renew(
                                registrations, onBehalfOf(call), stored.record().leaseId())
                        .thenCompose(
                                renewed -> stored.state().agentFailed() ? sync(node.name()) : completedFuture(null));
            }
            authorized.requireMayUseAddress(call, node.name(), node.address());
            ConsulRegistration current = current(authorized, node).withNode(node);
            List<ConsulCheckDefinition> checks = Stream.concat(
                            Stream.of(StoredConsulNode.heartbeatCheck(ttlMillis)),
                            current.checks().stream().filter(check -> !isSerfHealth(check)))
                    .toList();
            return write(
                    call, authorized, current.with(checks), new CheckRestarts(Set.of(StoredConsulNode.SERF_HEALTH)));
        });
    }

    /**
     * Serves {@code agent/monitored}: makes the services of the node critical, except for those that the agent lists. The permission for
     * the node suffices, because it can already make all of them critical.
     */
    CompletableFuture<Void> failUnmonitored(ConsulRequest call) {
        ConsulJsonObject body = call.body();
        Set<String> monitored = Set.copyOf(body.texts("Services"));
        body.requireAllRead();
        String node = call.node().name();
        return retrier.write(call, authorized -> {
            List<ConsulInstance> failing = authorized
                    .catalog()
                    .ofNode(node)
                    .filter(service -> service.followsNode() && !monitored.contains(service.id()))
                    .filter(ConsulInstance::reliesOnReports)
                    .toList();
            if (failing.isEmpty() && authorized.mayWriteNode(node)) {
                return completedFuture(true);
            }
            return registrations.forward(
                    call.caller(),
                    "fail the unmonitored services of the Consul node " + MessageEscaper.quote(node),
                    () -> ConsulWriteRetrier.sequentially(
                                    failing.stream(),
                                    service -> registrations.update(onBehalfOf(call), null, service.unmonitored()))
                            .thenApply(done -> true),
                    authorized.nodePermission(node));
        });
    }

    /** Serves {@code agent/leave}: removes the caller's node and all of its services, including those of guests. */
    CompletableFuture<Void> leave(ConsulRequest call) {
        String node = call.node().name();
        return retrier.write(call, authorized -> {
            Stream<ConsulInstance> writable = authorized.requireWritableNode(call, node);
            if (authorized.catalog().findStoredNode(node).isEmpty()) {
                List<ConsulInstance> services =
                        writable.filter(ConsulInstance::followsNode).toList();
                return services.isEmpty()
                        ? ConsulRegistrationHandler.nothingRemoved(call, ConsulApiException.unknownNode(node))
                        : deregister(call.caller(), services.stream());
            }
            return remove(
                    call,
                    authorized,
                    node,
                    () -> deregister(
                            onBehalfOf(call), authorized.catalog().ofNode(node).filter(ConsulInstance::followsNode)));
        });
    }

    /** Returns the registration of a stored node or, if the node is not stored, a new one. {@code absent} describes an unknown node. */
    static ConsulRegistration current(AuthorizedConsulCatalog authorized, ConsulInstanceData.Node absent) {
        return authorized
                .catalog()
                .findStoredNode(absent.name())
                .map(stored -> ConsulRegistration.of(stored.record()))
                .orElseGet(() -> StoredConsulNode.registration(
                        authorized.findNode(absent.name()).orElse(absent).asExternal(absent.external())));
    }

    /** Returns a node's registration with the given checks added or replaced. */
    static ConsulRegistration withChecks(ConsulRegistration node, List<ConsulCheckDefinition> checks) {
        // Consul lets catalog/register report a serfHealth status for a node without an agent.
        boolean hasAgent = node.checks().stream().anyMatch(check -> isSerfHealth(check) && check.ttlMillis() != 0);
        if (checks.stream()
                .anyMatch(check -> isSerfHealth(check)
                        && (hasAgent || !check.label().type().isEmpty()))) {
            throw ConsulApiException.invalid(
                    "Invalid check: the CheckID serfHealth is reserved for the agent of the node");
        }
        return node.with(checks.stream()
                        .map(ConsulCheckDefinition::withoutRemoval)
                        .toList())
                .mergeChecks(node.checks(), check -> true);
    }

    /**
     * Stores a node unless it is unchanged, updates its services, and returns a catalog that contains the node. A node that has nothing to
     * store is derived from its services again.
     */
    CompletableFuture<AuthorizedConsulCatalog> put(
            ConsulRequest call, AuthorizedConsulCatalog authorized, ConsulRegistration node, CheckRestarts restarts) {
        if (needsNoWrite(call, authorized, node)) {
            return completedFuture(authorized);
        }
        String name = node.node().name();
        CompletableFuture<ConsulCatalog> written = isEmpty(node)
                ? remove(call, authorized, name, () -> completedFuture(true))
                        .thenCompose(done -> synchronizer.syncNode(name))
                : write(call, authorized, node, restarts);
        return written.thenApply(catalog -> new AuthorizedConsulCatalog(catalog, authorized.readView()));
    }

    /** Adds or replaces a check of the caller's node. Registering the same TTL check again restarts its TTL, and no other. */
    CompletableFuture<?> putCheck(ConsulRequest call, AuthorizedConsulCatalog authorized, ConsulCheckDefinition check) {
        ConsulRegistration node = withChecks(current(authorized, call.node()), List.of(check));
        if (!needsNoWrite(call, authorized, node)) {
            return put(call, authorized, node, CheckRestarts.of(List.of(check)));
        }
        StoredConsulNode stored =
                authorized.catalog().findStoredNode(node.node().name()).orElseThrow();
        ConsulInstance record = stored.record();
        ConsulInstance.CheckState state = stored.checks().stream()
                .filter(each -> each.label().id().equals(check.label().id()))
                .findAny()
                .orElseThrow();
        // An agent runs the timers of its checks itself. Renewing an expired lease would make its check pass again.
        if (check.ttlMillis() == 0 || stored.hasAgent() || state.status() == CheckStatus.CRITICAL) {
            return completedFuture(true);
        }
        return state.label().hasTimer()
                ? registrations.update(
                        onBehalfOf(call), null, record.checkUpdate(state.label(), state.status(), state.output()))
                : ConditionalWrites.renew(registrations, onBehalfOf(call), record.leaseId());
    }

    /** Removes a node if it is stored. {@code first} runs before that, and only if the caller may remove the node. */
    CompletableFuture<?> remove(
            ConsulRequest call, AuthorizedConsulCatalog authorized, String node, Supplier<CompletableFuture<?>> first) {
        Optional<StoredConsulNode> stored = authorized.catalog().findStoredNode(node);
        if (stored.isEmpty()) {
            return first.get();
        }
        return registrations.forward(
                call.caller(),
                "deregister the Consul node " + MessageEscaper.quote(node),
                () -> first.get()
                        .thenCompose(done -> deregister(
                                onBehalfOf(call), Stream.of(stored.get().record()))),
                authorized.nodePermission(node));
    }

    /** Applies the state of a node to its services. */
    CompletableFuture<Void> sync(String node) {
        return synchronizer.syncNode(node).thenRun(() -> {});
    }

    /** Returns the caller with which to write a node record. The request must have been authorized for the node. */
    static ApiCaller onBehalfOf(ConsulRequest call) {
        return new ApiCaller(call.caller().address(), call.caller().timeout(), RequestCredentials.INTERNAL);
    }

    private CompletableFuture<ConsulCatalog> write(
            ConsulRequest call, AuthorizedConsulCatalog authorized, ConsulRegistration given, CheckRestarts restarts) {
        ConsulRegistration node = sorted(given);
        String name = node.node().name();
        ConsulCatalog catalog = authorized.catalog();
        authorized.requireUniqueChecks(node, true);
        ConsulInstance old =
                catalog.findStoredNode(name).map(StoredConsulNode::record).orElse(null);
        InstanceSpec.Builder draft = (old == null ? node : restarts.applyTo(node, old))
                .toValidDraft(ConsulOriginFields.nodeNamespace(catalog.namespace()), "Node");
        long seenRevision = ConsulRegistrationHandler.seenRevision(catalog, draft);
        boolean keepsLease = old != null
                && old.spec().ttlMillis() != InstanceSpec.NO_TTL
                && restarts.keepsLease(node, old, catalog.view().featureLevel());
        return registrations
                .registerOnBehalf(
                        call.caller(),
                        "register the Consul node " + MessageEscaper.quote(name),
                        authorized.nodePermission(name),
                        null,
                        keepsLease
                                ? RegistrationOperations.redefinition(draft.build(), seenRevision)
                                : RegistrationOperations.replacement(draft.build(), seenRevision))
                .thenCompose(done -> synchronizer.syncNode(name));
    }

    private CompletableFuture<?> deregister(ApiCaller caller, Stream<ConsulInstance> listings) {
        return ConsulWriteRetrier.sequentially(
                listings, listing -> registrations.deregister(caller, null, listing.key(), listing.leaseId()));
    }

    /** Returns true if the node is unchanged, and the caller has the permission for it. */
    private static boolean needsNoWrite(
            ConsulRequest call, AuthorizedConsulCatalog authorized, ConsulRegistration node) {
        String name = node.node().name();
        boolean unchanged = authorized
                .catalog()
                .findStoredNode(name)
                .map(found -> ConsulRegistration.of(found.record()).equals(sorted(node))
                        && ProbeAuthorizer.keepsConfinement(
                                found.record().spec(),
                                call.caller().address(),
                                authorized.readView().permissions(),
                                authorized.nodePermission(name).scope()))
                .orElse(isEmpty(node));
        return unchanged && authorized.mayWriteNode(name);
    }

    private static boolean isEmpty(ConsulRegistration node) {
        return !node.node().external()
                && node.checks().isEmpty()
                && node.maintenance().equals(ConsulInstanceData.Maintenance.NONE);
    }

    private static ConsulRegistration sorted(ConsulRegistration node) {
        return node.with(node.checks().stream().sorted(CHECK_ORDER).toList());
    }

    private static boolean isSerfHealth(ConsulCheckDefinition check) {
        return check.label().id().equals(StoredConsulNode.SERF_HEALTH);
    }
}
