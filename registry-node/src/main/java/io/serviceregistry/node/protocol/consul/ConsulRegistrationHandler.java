package io.serviceregistry.node.protocol.consul;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.config.section.ConsulConfig;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.config.value.TrustedProxies;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulNodeOwnership;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulCheckDefinition;
import io.serviceregistry.node.protocol.consul.model.ConsulFieldErrors;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Registers and deregisters services and their checks for Consul's {@code /v1/agent} and {@code /v1/catalog} endpoints. */
public record ConsulRegistrationHandler(
        ConsulWriteRetrier retrier, RegistrationOperations registrations, ConsulConfig config, RateLimitedLog log) {
    /**
     * Maximum number of instances that are scanned to find out if their Consul node is in maintenance. More than a typical host has, but
     * fewer than a whole fleet behind one address.
     */
    private static final int MAX_SCANNED_INSTANCES = 256;

    private static final String CATALOG_NAME_FIELD = "Service.Service";

    private static final String REPLACED_WARNING =
            "Service ID %s of Consul node %s at %s was replaced by one at %s, registered from %s."
                    + " If these are different hosts behind a proxy, make it send X-Forwarded-For and add it to "
                    + TrustedProxies.KEY
                    + "; behind NAT, send X-Registry-Node or use unique IDs";

    CompletableFuture<Void> register(ConsulRequest call) {
        ConsulRegistration registration = ConsulRegistration.ofAgent(call.node(), call.body());
        boolean keep = !call.flag("replace-existing-checks");
        return retrier.writeUntilAvailable(
                call,
                authorized -> register(
                                call,
                                authorized,
                                registration,
                                check -> keep && check.label().added())
                        .thenRun(() -> warnIfHostChanged(call, authorized, registration)));
    }

    CompletableFuture<Void> deregister(ConsulRequest call) {
        return retrier.write(
                call,
                authorized ->
                        remove(call, requireService(authorized, call.node().name(), call.name())));
    }

    CompletableFuture<Void> registerCheck(ConsulRequest call) {
        ConsulJsonObject body = call.body();
        String name = body.text("Name");
        String serviceId = body.text("ServiceID");
        if (name.isEmpty() || serviceId.isEmpty()) {
            throw ConsulApiException.invalid(
                    name.isEmpty()
                            ? "Missing check name: set Name"
                            : "Missing ServiceID: node checks are not supported");
        }
        ConsulCheckDefinition check =
                ConsulCheckDefinition.read(body, name, name, call.node().address(), true);
        return retrier.write(
                call,
                authorized -> addChecks(
                        call, authorized, requireService(authorized, call.node().name(), serviceId), List.of(check)));
    }

    CompletableFuture<Void> deregisterCheck(ConsulRequest call) {
        return retrier.write(
                call,
                authorized -> removeCheck(
                        call,
                        authorized,
                        authorized
                                .findByCheck(call.node().name(), call.name())
                                .orElseThrow(() -> ConsulApiException.unknown("check", call.name())),
                        call.name()));
    }

    CompletableFuture<Void> registerInCatalog(ConsulRequest call) {
        ConsulJsonObject body = call.body();
        String node = node(body);
        List<ConsulJsonObject> given = ConsulRegistration.checksOf(body);
        List<ConsulCheckDefinition> checks =
                given.stream().map(ConsulCheckDefinition::passive).toList();
        ConsulJsonObject service = body.object("Service");
        List<String> ids = Stream.concat(
                        Stream.of(service.text("ID", service.text("Service"))),
                        given.stream().map(check -> check.text("ServiceID")))
                .filter(id -> !id.isEmpty())
                .distinct()
                .toList();
        if (ids.size() != 1) {
            throw ConsulApiException.invalid(
                    "One service or its checks must be given: set Service, or the same ServiceID in each check. Nodes without a service are not supported");
        }
        if (service.isEmpty()) {
            return retrier.write(
                    call,
                    authorized -> addChecks(call, authorized, requireService(authorized, node, ids.get(0)), checks));
        }
        if (body.text("Address", service.text("Address")).isEmpty()) {
            throw ConsulApiException.invalid("Must provide address: set Address or Service.Address");
        }
        ConsulRegistration registration = ConsulRegistration.read(
                        new ConsulInstanceData.Node(
                                node,
                                ConsulRegistration.host("node", body.text("Address")),
                                body.map("NodeMeta", ConsulJsonObject::text)),
                        ConsulRegistration.requireName(CATALOG_NAME_FIELD, service.text("Service")),
                        service)
                .with(checks);
        boolean skipNode = body.flag("SkipNodeUpdate");
        return retrier.write(call, authorized -> {
            ConsulNodeOwnership.NodeUpdate update =
                    ConsulNodeOwnership.update(call, authorized, registration, skipNode);
            return ConsulWriteRetrier.sequentially(
                            update.instancesToUpdate().stream(), other -> move(call, authorized, other, update.node()))
                    .thenCompose(
                            moved -> register(call, authorized, registration.withNode(update.node()), check -> true));
        });
    }

    private CompletableFuture<?> move(
            ConsulRequest call,
            AuthorizedConsulCatalog authorized,
            ConsulInstance listing,
            ConsulInstanceData.Node to) {
        return put(call, authorized, ConsulRegistration.of(listing).withNode(to.asGuest(listing.isGuest())));
    }

    /** Serves {@code catalog/deregister}. Succeeds if the service, check or node does not exist. */
    CompletableFuture<Void> deregisterInCatalog(ConsulRequest call) {
        ConsulJsonObject body = call.body();
        String node = node(body);
        String serviceId = body.text("ServiceID");
        String checkId = body.text("CheckID");
        // Reject unknown fields: a misspelled ServiceID would deregister the whole node.
        body.requireAllRead("Address", "Token", "WriteRequest");
        return retrier.write(call, authorized -> {
            if (serviceId.isEmpty() && !checkId.isEmpty()) {
                return ConsulWriteRetrier.sequentially(
                        authorized.findByCheck(node, checkId).stream(),
                        listing -> removeCheck(call, authorized, listing, checkId));
            }
            return ConsulWriteRetrier.sequentially(
                    serviceId.isEmpty()
                            ? authorized.requireWritableNode(call, node)
                            : authorized.find(node, serviceId).stream(),
                    listing -> remove(call, listing));
        });
    }

    static ConsulInstance requireService(AuthorizedConsulCatalog authorized, String node, String id) {
        return authorized.find(node, id).orElseThrow(() -> ConsulApiException.unknown("service", id));
    }

    /**
     * Registers a service. As with a Consul agent, maintenance mode survives re-registration, and reusing an id with another service name
     * removes the old instance.
     */
    private CompletableFuture<?> register(
            ConsulRequest call,
            AuthorizedConsulCatalog authorized,
            ConsulRegistration given,
            Predicate<ConsulCheckDefinition> retain) {
        ConsulCatalog catalog = authorized.catalog();
        String node = given.node().name();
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
                .map(old ->
                        given.mergeChecks(ConsulCheckDefinition.of(old), retain).with(old.maintenance()))
                .orElseGet(() ->
                        given.with(new ConsulInstanceData.Maintenance("", nodeMaintenanceReason(node, authorized))));
        return put(
                        call,
                        authorized,
                        registration.withNode(
                                given.node().asGuest(!ConsulNodeOwnership.mayClaim(call, authorized, node))))
                .thenCompose(done -> ConsulWriteRetrier.sequentially(renamed.stream(), old -> remove(call, old)));
    }

    /**
     * Logs a warning if a registration replaced an instance on another host. Hosts that share a Consul node name overwrite each other's
     * services, and all of them receive status 200.
     */
    private void warnIfHostChanged(ConsulRequest call, AuthorizedConsulCatalog before, ConsulRegistration given) {
        before.writable(before.catalog()
                        .withId(given.node().name(), given.service().id()))
                .filter(old -> old.isConsulRegistered() && !old.document().copied())
                .map(old -> old.document().host())
                .filter(host -> !host.equals(given.host()))
                .forEach(host -> log.warn(REPLACED_WARNING.formatted(
                        MessageEscaper.quote(given.service().id()),
                        MessageEscaper.quote(given.node().name()),
                        MessageEscaper.quote(host),
                        MessageEscaper.quote(given.host()),
                        call.caller().address())));
    }

    /**
     * Returns the maintenance reason of a Consul node, or an empty string. Considers only instances that the caller may register, so that
     * other callers cannot put its service into maintenance.
     */
    private static String nodeMaintenanceReason(String node, AuthorizedConsulCatalog authorized) {
        return authorized
                .catalog()
                .ofNode(node)
                .limit(MAX_SCANNED_INSTANCES)
                .filter(other -> other.isConsulRegistered() && authorized.may(AccessVerb.REGISTER, other))
                .map(other -> other.maintenance().ofNode())
                .findAny()
                .orElse("");
    }

    private CompletableFuture<?> addChecks(
            ConsulRequest call,
            AuthorizedConsulCatalog authorized,
            ConsulInstance listing,
            List<ConsulCheckDefinition> checks) {
        ConsulRegistration current = ConsulRegistration.of(listing);
        return put(call, authorized, current.with(checks).mergeChecks(current.checks(), check -> true));
    }

    private CompletableFuture<?> removeCheck(
            ConsulRequest call, AuthorizedConsulCatalog authorized, ConsulInstance listing, String checkId) {
        ConsulRegistration current = ConsulRegistration.of(listing);
        return put(
                call,
                authorized,
                current.with(current.checks().stream()
                        .filter(check -> !check.label().id().equals(checkId))
                        .toList()));
    }

    /** Writes a full registration. Check changes need one too, because they affect endpoints and the TTL, which an update cannot change. */
    private CompletableFuture<?> put(
            ConsulRequest call, AuthorizedConsulCatalog authorized, ConsulRegistration registration) {
        ConsulCatalog catalog = authorized.catalog();
        for (ConsulCheckDefinition check : registration.checks()) {
            if (authorized
                    .findByCheck(registration.node().name(), check.label().id())
                    .filter(other -> !other.id().equals(registration.service().id()))
                    .isPresent()) {
                throw ConsulApiException.invalid("Invalid check: another service of this node has the CheckID "
                        + MessageEscaper.quote(check.label().id()) + ": choose another one");
            }
        }
        try {
            return replace(registrations, call.caller(), catalog, registration.toDraft(catalog.namespace(), false));
        } catch (FieldValidationException e) {
            throw ConsulFieldErrors.of(
                    e, registration, call.route().startsWith("catalog/") ? CATALOG_NAME_FIELD : "Name");
        }
    }

    /** Registers an instance on condition that it has not changed since the catalog was read. */
    public static CompletableFuture<?> replace(
            RegistrationOperations registrations,
            ApiCaller caller,
            ConsulCatalog authorized,
            InstanceSpec.Builder draft) {
        return registrations.replace(
                caller,
                draft,
                authorized
                        .view()
                        .find(draft.key())
                        .map(found -> found.instance().modifiedRevision())
                        .orElse(0L));
    }

    private CompletableFuture<?> remove(ConsulRequest call, ConsulInstance listing) {
        if (config.bridge().isPresent()) {
            listing.requireNotCopied();
        }
        return registrations.deregister(call.caller(), null, listing.key(), listing.leaseId());
    }

    private String node(ConsulJsonObject body) {
        ConsulRoutes.requireDatacenter(body.text("Datacenter"), config.datacenter());
        if (body.text("Node").isEmpty()) {
            throw ConsulApiException.invalid("Must provide node: set Node");
        }
        return body.text("Node");
    }
}
