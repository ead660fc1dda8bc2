package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.ProbeAuthorizer;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.config.section.ConsulConfig;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.config.value.ProxyProtocolSources;
import io.serviceregistry.node.config.value.TrustedProxies;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.ConditionalWrites;
import io.serviceregistry.node.protocol.common.RateLimitedLog;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.model.CheckRestarts;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulCheckDefinition;
import io.serviceregistry.node.protocol.consul.model.ConsulFieldErrors;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.consul.model.RepeatedRegistration;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Registers and deregisters services and their checks for Consul's {@code /v1/agent} endpoints and for the {@link ConsulCatalogHandler}. */
public record ConsulRegistrationHandler(
        ConsulWriteRetrier retrier,
        RegistrationOperations registrations,
        ConsulNodeHandler nodes,
        ConsulConfig config,
        RateLimitedLog log) {
    /**
     * Maximum number of instances that are scanned to find out if their Consul node is in maintenance. More than a typical host has, but
     * fewer than a whole fleet behind one address.
     */
    private static final int MAX_SCANNED_INSTANCES = 256;

    static final String CATALOG_NAME_FIELD = "Service.Service";

    private static final String REPLACED_WARNING =
            "Service ID %s of Consul node %s at %s was replaced by one at %s, registered from %s."
                    + " If these are different hosts behind an HTTP proxy, make it send X-Forwarded-For and add it to "
                    + TrustedProxies.KEY
                    + "; behind a TCP load balancer, make it send the PROXY protocol and add it to "
                    + ProxyProtocolSources.KEY
                    + "; behind NAT, send X-Registry-Node or use unique IDs";

    CompletableFuture<Void> register(ConsulRequest call) {
        ConsulRegistration registration = ConsulRegistration.ofAgent(call.node(), call.body());
        boolean keep = !call.flag("replace-existing-checks");
        return retrier.writeUntilAvailable(
                call,
                authorized -> register(call, authorized, registration, check -> keep)
                        .thenRun(() -> warnIfHostChanged(call, authorized, registration)));
    }

    CompletableFuture<Void> deregister(ConsulRequest call) {
        return retrier.write(
                call, authorized -> removeService(call, authorized, call.node().name(), call.name()));
    }

    CompletableFuture<Void> registerCheck(ConsulRequest call) {
        ConsulJsonObject body = call.body();
        String name = body.text("Name");
        String serviceId = body.text("ServiceID");
        if (name.isEmpty()) {
            throw ConsulApiException.invalid("Missing check name: set Name");
        }
        ConsulCheckDefinition check =
                ConsulCheckDefinition.read(body, name, name, call.node().address(), true);
        return retrier.write(call, authorized -> {
            if (serviceId.isEmpty()) {
                return nodes.putCheck(call, authorized, check);
            }
            ConsulInstance service = authorized
                    .find(call.node().name(), serviceId)
                    .orElseThrow(() -> ConsulApiException.invalid(
                            "ServiceID " + MessageEscaper.quote(serviceId) + " does not exist"));
            return addChecks(call, authorized, service, List.of(check));
        });
    }

    CompletableFuture<Void> deregisterCheck(ConsulRequest call) {
        return retrier.write(
                call, authorized -> removeCheck(call, authorized, call.node().name(), call.name()));
    }

    static ConsulInstance requireService(AuthorizedConsulCatalog authorized, String node, String id) {
        return authorized.find(node, id).orElseThrow(() -> ConsulApiException.unknown("service", id));
    }

    /**
     * Registers a service. As with a Consul agent, maintenance mode survives re-registration, and reusing an id with another service name
     * removes the old instance.
     */
    CompletableFuture<?> register(
            ConsulRequest call,
            AuthorizedConsulCatalog authorized,
            ConsulRegistration given,
            Predicate<ConsulCheckDefinition> retain) {
        ConsulCatalog catalog = authorized.catalog();
        String node = given.node().name();
        if (catalog.hasEndedMaintenance(node, authorized.readView().state().timeMillis())) {
            return nodes.sync(node)
                    .thenCompose(done -> retrier.write(call, next -> register(call, next, given, retain)));
        }
        List<ConsulInstance> previous = authorized
                .writable(catalog.withId(node, given.service().id()))
                .filter(ConsulInstance::isConsulRegistered)
                .toList();
        List<ConsulInstance> renamed = previous.stream()
                .filter(old ->
                        !old.name().equals(given.name()) && !old.document().copied())
                .toList();
        ConsulRegistration registration = previous.stream()
                .filter(old ->
                        old.name().equals(given.name()) && !old.document().copied())
                .findAny()
                .map(old -> given.mergeChecks(ConsulCheckDefinition.of(old), retain)
                        .with(keptMaintenance(call, old))
                        .ignoringEchoedWeights(old, catalog.weights(old)))
                .orElseGet(() ->
                        given.with(new ConsulInstanceData.Maintenance("", nodeMaintenanceReason(node, authorized))));
        ConsulInstanceData.Node data = nodeOf(given, catalog);
        return put(
                        call,
                        authorized,
                        registration.withNode(data.asGuest(!authorized.mayClaim(call, node))),
                        CheckRestarts.of(given.checks()),
                        true)
                .thenCompose(done -> ConsulWriteRetrier.sequentially(renamed.stream(), old -> remove(call, old)));
    }

    /** Returns the node of a registration. An agent may advertise another address than the one from which it connects. */
    private static ConsulInstanceData.Node nodeOf(ConsulRegistration given, ConsulCatalog catalog) {
        return catalog.findStoredNode(given.node().name())
                .filter(StoredConsulNode::isDefined)
                .map(stored -> given.node().withAddress(stored.data().address()))
                .orElse(given.node());
    }

    /**
     * Returns the maintenance mode that a new registration takes over. An agent knows which of its services are in maintenance, and sends
     * {@code end-maintenance} for the others, whose mode an earlier host with its name may have enabled.
     */
    private static ConsulInstanceData.Maintenance keptMaintenance(ConsulRequest call, ConsulInstance old) {
        return call.flag("end-maintenance")
                        && !old.document().maintenance().ofService().isEmpty()
                ? new ConsulInstanceData.Maintenance("", old.maintenance().ofNode())
                : old.maintenance();
    }

    /**
     * Logs a warning if a registration replaced an instance on another host. Hosts that share a Consul node name overwrite each other's
     * services, and all of them receive status 200.
     */
    private void warnIfHostChanged(ConsulRequest call, AuthorizedConsulCatalog before, ConsulRegistration given) {
        if (given.node().name().equals(config.sharedNodeName())) {
            return; // services move between the addresses of that node by design
        }
        String newHost = given.withNode(nodeOf(given, before.catalog())).host();
        before.writable(before.catalog()
                        .withId(given.node().name(), given.service().id()))
                .filter(old -> old.isConsulRegistered() && !old.document().copied())
                .map(old -> old.document().host())
                .filter(host -> !host.equals(newHost))
                .forEach(host -> log.warn(REPLACED_WARNING.formatted(
                        MessageEscaper.quote(given.service().id()),
                        MessageEscaper.quote(given.node().name()),
                        MessageEscaper.quote(host),
                        MessageEscaper.quote(newHost),
                        call.caller().address())));
    }

    /**
     * Returns the maintenance reason of a Consul node, or an empty string. Besides the stored node, considers only instances that the caller
     * may register, so that callers without the permission for the node cannot put its service into maintenance.
     */
    private static String nodeMaintenanceReason(String node, AuthorizedConsulCatalog authorized) {
        String stored = authorized
                .catalog()
                .findStoredNode(node)
                .map(StoredConsulNode::maintenanceReason)
                .orElse("");
        if (!stored.isEmpty()) {
            return stored;
        }
        return authorized
                .catalog()
                .ofNode(node)
                .limit(MAX_SCANNED_INSTANCES)
                .filter(other -> other.isConsulRegistered() && authorized.may(AccessVerb.REGISTER, other))
                .map(other -> other.maintenance().ofNode())
                .findAny()
                .orElse("");
    }

    CompletableFuture<?> addChecks(
            ConsulRequest call,
            AuthorizedConsulCatalog authorized,
            ConsulInstance listing,
            List<ConsulCheckDefinition> checks) {
        ConsulRegistration current = ConsulRegistration.of(listing);
        return put(
                call,
                authorized,
                current.with(checks).mergeChecks(current.checks(), check -> true),
                CheckRestarts.of(checks),
                false);
    }

    CompletableFuture<?> removeService(ConsulRequest call, AuthorizedConsulCatalog authorized, String node, String id) {
        return authorized
                .find(node, id)
                // The write rejects a caller that can see the service, but may not remove it.
                .or(() -> authorized
                        .discoverable(authorized.catalog().withId(node, id))
                        .findFirst())
                .<CompletableFuture<?>>map(listing -> remove(call, listing))
                .orElseGet(() -> nothingRemoved(call, ConsulApiException.unknown("service", id)));
    }

    /**
     * Fails a deregistration that has no target, unless an agent makes it. An agent has found the target in its own state, and must be
     * able to drop an entry that the catalog has rejected or lost.
     */
    static CompletableFuture<?> nothingRemoved(ConsulRequest call, ConsulApiException unknown) {
        return call.route().startsWith("agent/") && call.isFromAgent()
                ? completedFuture(true)
                : CompletableFuture.failedFuture(unknown);
    }

    /** Removes a check from a service or a node. */
    CompletableFuture<?> removeCheck(
            ConsulRequest call, AuthorizedConsulCatalog authorized, String node, String checkId) {
        ConsulInstance listing = authorized.findByCheck(node, checkId).orElse(null);
        if (listing == null) {
            authorized.requireNoReadOnlyCheck(node, checkId);
            return nothingRemoved(call, ConsulApiException.unknown("check", checkId));
        }
        ConsulRegistration current = ConsulRegistration.of(listing);
        ConsulRegistration remaining = current.with(current.checks().stream()
                .filter(check -> !check.label().id().equals(checkId))
                .toList());
        return listing.isNodeRecord()
                ? nodes.put(call, authorized, remaining, CheckRestarts.NONE)
                : put(call, authorized, remaining, CheckRestarts.NONE, false);
    }

    /**
     * Writes a full registration. Check changes need one too, because they affect endpoints and the TTL, which an update cannot change.
     *
     * @param ofService false if the request only changes checks
     */
    private CompletableFuture<?> put(
            ConsulRequest call,
            AuthorizedConsulCatalog authorized,
            ConsulRegistration registration,
            CheckRestarts restarts,
            boolean ofService) {
        ConsulCatalog catalog = authorized.catalog();
        authorized.requireUniqueChecks(registration, false);
        ConsulRegistration onNode = registration.withNode(StoredConsulNode.applyTo(
                registration.node(),
                catalog.storedNodes().get(registration.node().name())));
        try {
            ConsulInstance old = catalog.view()
                    .find(onNode.key(catalog.namespace()))
                    .map(ConsulInstance::of)
                    .filter(ConsulInstance::followsNode)
                    .orElse(null);
            if (old == null) {
                return replace(registrations, call.caller(), catalog, onNode.toDraft(catalog.namespace(), false));
            }
            Instance stored = old.view().instance();
            InstanceSpec.Builder draft = restarts.applyTo(onNode, old).toDraft(catalog.namespace(), false);
            InstanceSpec requested = InstanceValidator.spec("instance", draft);
            if (ProbeAuthorizer.keepsConfinement(
                            stored.spec(),
                            call.caller().address(),
                            authorized.readView().permissions(),
                            AccessScope.of(stored.key().service()))
                    && RepeatedRegistration.changesNothing(
                            stored,
                            requested,
                            restarts,
                            authorized.readView().state().timeMillis())) {
                return repeat(call.caller(), stored, restarts.restartsLease(onNode));
            }
            return restarts.keepsLease(onNode, old, catalog.view().featureLevel())
                            && !(ofService && needsNewLease(stored.spec()))
                    ? registrations.redefine(call.caller(), draft, stored.modifiedRevision())
                    : registrations.replace(call.caller(), draft, stored.modifiedRevision());
        } catch (FieldValidationException e) {
            throw ConsulFieldErrors.of(
                    e, registration, call.route().startsWith("catalog/") ? CATALOG_NAME_FIELD : "Name");
        }
    }

    /**
     * Returns false if the registration of a service must spare a lease whose check it does not mention. A service whose removal is pending needs the whole delay again.
     */
    private static boolean needsNewLease(InstanceSpec stored) {
        return stored.ttlMillis() == InstanceSpec.NO_TTL
                || stored.checks().stream().anyMatch(HealthCheck::isPendingRemoval);
    }

    /** Authorizes a repeated registration like any other. */
    private CompletableFuture<?> repeat(ApiCaller caller, Instance stored, boolean restartsLease) {
        return registrations.forward(
                caller,
                "register " + stored.key() + " (unchanged)",
                () -> restartsLease
                        ? ConditionalWrites.renew(registrations, caller, stored.leaseId())
                                .thenApply(renewed -> true)
                        : completedFuture(true),
                RequiredPermission.of(AccessVerb.REGISTER, stored.key().service()));
    }

    /** Registers an instance on condition that it has not changed since the catalog was read. */
    public static CompletableFuture<?> replace(
            RegistrationOperations registrations,
            ApiCaller caller,
            ConsulCatalog authorized,
            InstanceSpec.Builder draft) {
        return registrations.replace(caller, draft, seenRevision(authorized, draft));
    }

    /** Returns the revision of an instance in the catalog, or 0 if it is absent. */
    static long seenRevision(ConsulCatalog catalog, InstanceSpec.Builder draft) {
        return catalog.view()
                .find(draft.key())
                .map(found -> found.instance().modifiedRevision())
                .orElse(0L);
    }

    /** Removes an instance. An agent that removes one for a critical check sends the reason as {@code crashed}. */
    CompletableFuture<?> remove(ConsulRequest call, ConsulInstance listing) {
        if (config.bridge().isPresent()) {
            listing.requireNotCopied();
        }
        return registrations.deregister(
                call.caller(),
                null,
                new DeregisterInstance(
                        listing.key(), listing.leaseId(), call.parameter("crashed"), call.has("crashed")));
    }
}
