package io.serviceregistry.node.consul;

import io.serviceregistry.node.config.ConsulConfig;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.config.TrustedProxies;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.service.InstanceDraft;
import io.serviceregistry.node.service.Registrations;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Registers and deregisters services and their checks for Consul's {@code /v1/agent} and {@code /v1/catalog} endpoints. */
record ServiceWrites(Attempts attempts, Registrations registrations, ConsulConfig config, RateLimitedLog log) {
    /**
     * Maximum number of instances that are scanned to find out if their Consul node is in maintenance. More than a typical host has, but
     * fewer than a whole fleet behind one address.
     */
    private static final int MAX_NEIGHBOURS = 256;

    private static final String REPLACED =
            "Service ID %s of Consul node %s at %s was replaced by one at %s, registered from %s."
                    + " If these are different hosts behind a proxy, make it send X-Forwarded-For and add it to "
                    + TrustedProxies.KEY
                    + "; behind NAT, send X-Registry-Node or use unique IDs";

    CompletableFuture<Void> register(Call call) {
        Registration registration = Registration.ofAgent(call.node(), call.body());
        boolean keep = !call.flag("replace-existing-checks");
        return attempts.insist(
                call,
                seen -> register(
                                call,
                                seen,
                                registration,
                                check -> keep && check.label().added())
                        .thenRun(() -> warnOfOtherHost(call, seen, registration)));
    }

    CompletableFuture<Void> deregister(Call call) {
        return attempts.write(
                call, seen -> remove(call, service(seen, call.node().name(), call.name())));
    }

    CompletableFuture<Void> registerCheck(Call call) {
        Fields body = call.body();
        String name = body.text("Name");
        String serviceId = body.text("ServiceID");
        if (name.isEmpty() || serviceId.isEmpty()) {
            throw Refusal.invalid(
                    name.isEmpty() ? "Missing check name" : "Missing ServiceID: node checks are not supported");
        }
        Definition check = Definition.read(body, name, name, call.node().address(), true);
        return attempts.write(
                call, seen -> addChecks(call, seen, service(seen, call.node().name(), serviceId), List.of(check)));
    }

    CompletableFuture<Void> deregisterCheck(Call call) {
        return attempts.write(
                call,
                seen -> removeCheck(
                        call,
                        seen,
                        seen.findByCheck(call.node().name(), call.name())
                                .orElseThrow(() -> Refusal.unknown("check", call.name())),
                        call.name()));
    }

    CompletableFuture<Void> registerInCatalog(Call call) {
        Fields body = call.body();
        String node = node(body);
        List<Fields> given = Registration.checksOf(body);
        List<Definition> checks = given.stream().map(Definition::stated).toList();
        Fields service = body.object("Service");
        List<String> ids = Stream.concat(
                        Stream.of(service.text("ID", service.text("Service"))),
                        given.stream().map(check -> check.text("ServiceID")))
                .filter(id -> !id.isEmpty())
                .distinct()
                .toList();
        if (ids.size() != 1) {
            throw Refusal.invalid("One service or its checks must be given: nodes without a service are not supported");
        }
        if (service.isEmpty()) {
            return attempts.write(call, seen -> addChecks(call, seen, service(seen, node, ids.get(0)), checks));
        }
        if (body.text("Address", service.text("Address")).isEmpty()) {
            throw Refusal.invalid("Must provide address");
        }
        Registration registration = Registration.read(
                        new Document.Node(
                                node,
                                Registration.host("node", body.text("Address")),
                                body.map("NodeMeta", Fields::text)),
                        service.text("Service"),
                        service)
                .with(checks);
        boolean skipNode = body.flag("SkipNodeUpdate");
        return attempts.write(call, seen -> {
            NodeClaims.Update update = NodeClaims.update(call, seen, registration, skipNode);
            return Attempts.each(update.followers().stream(), other -> move(call, seen, other, update.node()))
                    .thenCompose(moved -> register(call, seen, registration.on(update.node()), check -> true));
        });
    }

    private CompletableFuture<?> move(Call call, Seen seen, Listing listing, Document.Node to) {
        return put(call, seen, Registration.of(listing).on(to.asGuest(listing.isGuest())));
    }

    /** Serves {@code catalog/deregister}. Succeeds if the service, check or node does not exist. */
    CompletableFuture<Void> deregisterInCatalog(Call call) {
        Fields body = call.body();
        String node = node(body);
        String serviceId = body.text("ServiceID");
        String checkId = body.text("CheckID");
        // Reject unknown fields: a misspelled ServiceID would deregister the whole node.
        body.requireAllRead("Address", "Token", "WriteRequest");
        return attempts.write(call, seen -> {
            if (serviceId.isEmpty() && !checkId.isEmpty()) {
                return Attempts.each(
                        seen.findByCheck(node, checkId).stream(), listing -> removeCheck(call, seen, listing, checkId));
            }
            return Attempts.each(
                    serviceId.isEmpty() ? seen.wholeNode(call, node) : seen.find(node, serviceId).stream(),
                    listing -> remove(call, listing));
        });
    }

    static Listing service(Seen seen, String node, String id) {
        return seen.find(node, id).orElseThrow(() -> Refusal.unknown("service", id));
    }

    /**
     * Registers a service. As with a Consul agent, maintenance mode survives re-registration, and reusing an id with another service name
     * removes the old instance.
     */
    private CompletableFuture<?> register(Call call, Seen seen, Registration given, Predicate<Definition> kept) {
        Catalog catalog = seen.catalog();
        String node = given.node().name();
        List<Listing> former = seen.writable(
                        catalog.withId(node, given.service().id()))
                .filter(Listing::isOfThisDoor)
                .toList();
        List<Listing> renamed = former.stream()
                .filter(old ->
                        !old.name().equals(given.name()) && !old.document().copied())
                .toList();
        Registration registration = former.stream()
                .filter(old ->
                        old.name().equals(given.name()) && !old.document().copied())
                .findAny()
                .map(old -> given.after(Definition.of(old), kept).with(old.maintenance()))
                .orElseGet(() -> given.with(new Document.Maintenance("", maintenanceOf(node, seen))));
        return put(call, seen, registration.on(given.node().asGuest(!NodeClaims.mayClaim(call, seen, node))))
                .thenCompose(done -> Attempts.each(renamed.stream(), old -> remove(call, old)));
    }

    /**
     * Logs a warning if a registration replaced an instance on another host. Hosts that share a Consul node name overwrite each other's
     * services, and all of them receive status 200.
     */
    private void warnOfOtherHost(Call call, Seen before, Registration given) {
        before.writable(before.catalog()
                        .withId(given.node().name(), given.service().id()))
                .filter(old -> old.isOfThisDoor() && !old.document().copied())
                .map(old -> old.document().host())
                .filter(host -> !host.equals(given.host()))
                .forEach(host -> log.warn(REPLACED.formatted(
                        Quoted.of(given.service().id()),
                        Quoted.of(given.node().name()),
                        Quoted.of(host),
                        Quoted.of(given.host()),
                        call.caller().address())));
    }

    /**
     * Returns the maintenance reason of a Consul node, or an empty string. Considers only instances that the caller may register, so that
     * other callers cannot put its service into maintenance.
     */
    private static String maintenanceOf(String node, Seen seen) {
        return seen.catalog()
                .ofNode(node)
                .limit(MAX_NEIGHBOURS)
                .filter(other -> other.isOfThisDoor() && seen.may(Verb.REGISTER, other))
                .map(other -> other.maintenance().ofNode())
                .findAny()
                .orElse("");
    }

    private CompletableFuture<?> addChecks(Call call, Seen seen, Listing listing, List<Definition> checks) {
        Registration now = Registration.of(listing);
        return put(call, seen, now.with(checks).after(now.checks(), check -> true));
    }

    private CompletableFuture<?> removeCheck(Call call, Seen seen, Listing listing, String checkId) {
        Registration now = Registration.of(listing);
        return put(
                call,
                seen,
                now.with(now.checks().stream()
                        .filter(check -> !check.label().id().equals(checkId))
                        .toList()));
    }

    /** Writes a full registration. Check changes need one too, because they affect endpoints and the TTL, which an update cannot change. */
    private CompletableFuture<?> put(Call call, Seen seen, Registration registration) {
        Catalog catalog = seen.catalog();
        for (Definition check : registration.checks()) {
            if (seen.findByCheck(registration.node().name(), check.label().id())
                    .filter(other -> !other.id().equals(registration.service().id()))
                    .isPresent()) {
                throw Refusal.invalid("Invalid check: another service of this node has the CheckID "
                        + Quoted.of(check.label().id()));
            }
        }
        return replace(registrations, call.caller(), catalog, registration.toDraft(catalog.namespace(), false));
    }

    /** Registers an instance on condition that it has not changed since the catalog was read. */
    static CompletableFuture<?> replace(Registrations registrations, Caller caller, Catalog seen, InstanceDraft draft) {
        return registrations.replace(
                caller,
                draft,
                seen.view()
                        .find(draft.key())
                        .map(found -> found.instance().modifiedRevision())
                        .orElse(0L));
    }

    private CompletableFuture<?> remove(Call call, Listing listing) {
        if (config.bridge().isPresent()) {
            listing.requireOriginal();
        }
        return registrations.deregister(call.caller(), null, listing.key(), listing.leaseId());
    }

    private String node(Fields body) {
        ConsulRoutes.requireDatacenter(body.text("Datacenter"), config.datacenter());
        if (body.text("Node").isEmpty()) {
            throw Refusal.invalid("Must provide node");
        }
        return body.text("Node");
    }
}
