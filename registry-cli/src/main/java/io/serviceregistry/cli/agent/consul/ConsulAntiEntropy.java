package io.serviceregistry.cli.agent.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.agent.consul.config.AgentCheckDefinition;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.CheckStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the registry's catalog in line with the {@link LocalConsulState}, like Consul's anti-entropy. It tracks which entries the catalog
 * is known to have, writes the others, and periodically reads the catalog to find what was lost or left behind. Blocks, and is confined to
 * the sync thread, except for {@link #requestComparison}.
 */
final class ConsulAntiEntropy {
    /** Minimum interval between reports that change only the output of a check, like Consul's {@code check_update_interval}. */
    private static final long OUTPUT_INTERVAL_NANOS = Duration.ofMinutes(5).toNanos();
    /** Maximum interval between reports, well within the TTL with which checks are registered. */
    private static final long REFRESH_INTERVAL_NANOS = Duration.ofHours(1).toNanos();

    private static final long RETRY_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /** Maximum number of reports in flight. Each takes a connection, and waits for the node's next batch of renewals. */
    static final int MAX_PENDING_REPORTS = 16;

    /** A result that was sent to the catalog, and the means to wait for the reply. */
    private record PendingReport(String checkId, LocalConsulCheck.Result result, Supplier<ConsulReply> reply) {}

    /** The result of a check in the catalog, and when the agent last wrote it. */
    private record Reported(String status, String output, long atNanos) {}

    private final LocalConsulState state;
    private final ConsulCatalogWriter catalog;
    private final CliClock clock;
    private final long compareIntervalNanos;
    private final Consumer<String> log;

    // What the catalog is known to have. An entry that is missing here, or differs, is written again.
    private final Map<String, ObjectNode> services = new HashMap<>();
    private final Map<String, AgentCheckDefinition> checks = new HashMap<>();
    private final Map<String, Reported> reported = new HashMap<>();
    /** The unchanged services that must be written again after a start or an outage, but not before a comparison has read their tags. */
    private final Set<String> awaitingTags = new HashSet<>();
    /** The ids of the services in maintenance, and an empty string for the node. */
    private final Set<String> inMaintenance = new HashSet<>();

    /** The owners of entries that were removed locally, which may be the only ones that can remove them from the catalog. */
    private final Set<ConsulCredential> formerOwners = new HashSet<>();
    /** The reasons of the crashes that the catalog has yet to record, by service id. */
    private final Map<String, String> crashes = new HashMap<>();
    /** The writes that the registry has rejected. They are not repeated before the next comparison. */
    private final Set<String> rejected = new HashSet<>();

    /** The services that {@link #failUnreported} has last made critical, or null if it has not succeeded since the last comparison. */
    private @Nullable Set<String> failed;

    /** The reports in flight, oldest first. Empty except during {@link #sync}. */
    private final Deque<PendingReport> pending = new ArrayDeque<>();

    private final Map<String, String> loggedErrors = new HashMap<>();
    private final AtomicBoolean comparisonRequested = new AtomicBoolean(true);
    /** True until the node is known to have no maintenance mode that an earlier agent with the same node name has left behind. */
    private boolean mayInheritMaintenance = true;

    /** The ids of the services that a bridge had copied from Consul when the agent started, until the agent replaces them. */
    private final Set<String> copied = new HashSet<>();

    private boolean knowsCopies;

    private long comparedNanos;
    private long pausedUntilNanos;

    ConsulAntiEntropy(
            LocalConsulState state,
            ConsulCatalogWriter catalog,
            CliClock clock,
            Duration compareInterval,
            Consumer<String> log) {
        this.state = state;
        this.catalog = catalog;
        this.clock = clock;
        this.compareIntervalNanos = compareInterval.toNanos();
        this.log = log;
        this.pausedUntilNanos = clock.monotonicNanos();
    }

    /** Notes that the local state has been loaded. The catalog may have newer tags for these services. */
    void onLoaded() {
        state.services().forEach(service -> awaitingTags.add(service.id()));
    }

    void requestComparison() {
        comparisonRequested.set(true);
    }

    /** Notes that an entry was removed locally, and may remain in the catalog. */
    void onRemoved(ConsulCredential owner) {
        if (formerOwners.size() < LocalConsulState.MAX_ENTRIES) {
            formerOwners.add(owner);
        }
        requestComparison();
    }

    /** Notes that the removal of a service is to be reported as a crash. */
    void onCrashed(String serviceId, String reason) {
        if (crashes.size() < LocalConsulState.MAX_ENTRIES) {
            crashes.put(serviceId, reason);
        }
    }

    /** Notes that the catalog has a service with exactly these checks. Their status there may be an earlier one. */
    void onRegistered(LocalConsulService service, Collection<LocalConsulCheck> ofService) {
        if (copied.remove(service.id())) {
            log.accept("Took over service " + service.id() + " from Consul");
        }
        ofService.forEach(this::onRegistered);
        crashes.remove(service.id());
        services.put(service.id(), service.json());
        awaitingTags.remove(service.id());
        rejected.remove("service " + service.id());
    }

    /** Notes that the catalog has a check. If it already had the check, it keeps the result, which need not be reported again. */
    void onRegistered(LocalConsulCheck check) {
        String serviceId = check.definition.serviceId();
        boolean repeated = (serviceId.isEmpty() || hasService(serviceId))
                && state.findCheck(check.definition.id()).isPresent()
                && isRegistered(check);
        if (!repeated) {
            reported.remove(check.definition.id());
        }
        checks.put(check.definition.id(), check.definition);
        rejected.remove("check " + check.definition.id());
    }

    void onReported(String checkId, LocalConsulCheck.Result result) {
        reported.put(checkId, new Reported(result.statusName(), result.output(), clock.monotonicNanos()));
    }

    /** Returns true if the catalog is known to have a service with this id. */
    private boolean hasService(String id) {
        return services.containsKey(id);
    }

    /** Forgets that the catalog has a service, so that it is written again if the local state has it. */
    void forgetService(String id) {
        services.remove(id);
        awaitingTags.remove(id);
        inMaintenance.remove(id);
    }

    /** Notes that the catalog has missed a change of the maintenance mode of a service or, if the id is empty, of the node. */
    void forgetMaintenance(String serviceId) {
        boolean adoptsTags =
                state.findService(serviceId).filter(this::mayAdoptTags).isPresent();
        forgetService(serviceId); // its next registration ends the mode, unless the service is in maintenance
        if (adoptsTags) {
            awaitingTags.add(serviceId);
        }
        mayInheritMaintenance |= serviceId.isEmpty();
        requestComparison();
    }

    /** Writes all local changes to the catalog, unless the registry is unavailable. */
    void sync() {
        if (!catalog.isAvailable() || clock.monotonicNanos() - pausedUntilNanos < 0) {
            return;
        }
        if (comparisonRequested.getAndSet(false) || clock.monotonicNanos() - comparedNanos >= compareIntervalNanos) {
            comparedNanos = clock.monotonicNanos();
            if (!compare() && !awaitingTags.isEmpty()) {
                return; // a write could replace tags that the agent has yet to adopt
            }
        }
        boolean nodeIsProbed = state.checks().stream()
                .allMatch(check -> !check.definition.serviceId().isEmpty() || check.isKnown());
        // Results come first, so that a registration that keeps failing does not delay them.
        for (LocalConsulCheck check : state.checks()) {
            if (check.definition.serviceId().isEmpty() || hasService(check.definition.serviceId())) {
                syncResult(check, state.ownerOf(check));
            }
        }
        awaitReports(0); // a registration must not overtake a report of the same check
        Map<String, List<LocalConsulCheck>> byService =
                state.checks().stream().collect(Collectors.groupingBy(check -> check.definition.serviceId()));
        syncMaintenance("", state.nodeMaintenance(), ConsulCredential.AGENT);
        for (LocalConsulCheck check : byService.getOrDefault("", List.of())) {
            if (!isRegistered(check)
                    && write(
                            "check " + check.definition.id(),
                            () -> catalog.registerNodeCheck(check, state.ownerOf(check)))) {
                onRegistered(check);
                syncResult(check, state.ownerOf(check));
            }
        }
        awaitReports(0); // a new service starts with the results of its node
        for (LocalConsulService service : state.services()) {
            List<LocalConsulCheck> ofService = byService.getOrDefault(service.id(), List.of());
            boolean current = service.json().equals(services.get(service.id()))
                    && ofService.stream().allMatch(this::isRegistered);
            // Replacing a copy before the first results would take a healthy service out of rotation until then.
            boolean waits = copied.contains(service.id())
                    && !(nodeIsProbed && ofService.stream().allMatch(LocalConsulCheck::isKnown));
            if (!current
                    && !waits
                    && write("service " + service.id(), () -> catalog.register(service, ofService, service.owner()))) {
                onRegistered(service, ofService);
                ofService.forEach(check -> syncResult(check, service.owner()));
            }
            if (hasService(service.id())) {
                syncMaintenance(service.id(), service.maintenance(), service.owner());
            }
        }
        awaitReports(0);
        failUnreported();
    }

    /**
     * Ends the good results that no owner can replace, with the agent's own permission for the node: those of a critical check whose
     * owner the registry rejects, and those of the services that the agent does not have, and may be unable to see or remove.
     */
    private void failUnreported() {
        Set<String> unreported = new HashSet<>();
        for (LocalConsulCheck check : state.checks()) {
            String id = check.definition.id();
            String serviceId = check.definition.serviceId();
            LocalConsulCheck.Result result = check.result();
            if (!check.isKnown()
                    || result.status() != CheckStatus.CRITICAL
                    || !(rejected.contains("check " + id) || rejected.contains("service " + serviceId))) {
                continue;
            }
            Reported last = reported.get(id);
            if (!serviceId.isEmpty()) {
                unreported.add(serviceId);
            } else if ((last == null || !last.status().equals(result.statusName()))
                    && write("the failure of check " + id, () -> catalog.update(id, result, ConsulCredential.AGENT))) {
                onReported(id, result);
            }
        }
        Supplier<ConsulReply> failOthers = () -> catalog.failAllExcept(state.services().stream()
                .map(LocalConsulService::id)
                .filter(id -> !unreported.contains(id))
                .toList());
        if (!unreported.equals(failed) && write("the list of monitored services", failOthers)) {
            failed = unreported;
        }
    }

    private boolean isRegistered(LocalConsulCheck check) {
        return check.definition.equals(checks.get(check.definition.id()));
    }

    /** Only enables maintenance, because an operator's status override in the registry also appears as maintenance. */
    private void syncMaintenance(String serviceId, @Nullable String reason, ConsulCredential owner) {
        if (reason != null
                && !inMaintenance.contains(serviceId)
                && write(
                        "the maintenance mode of " + (serviceId.isEmpty() ? "the node" : serviceId),
                        () -> catalog.setMaintenance(serviceId, reason, owner))) {
            inMaintenance.add(serviceId);
        }
    }

    /** Sends the result of a check if it is due, without waiting for the reply. */
    private void syncResult(LocalConsulCheck check, ConsulCredential owner) {
        String id = check.definition.id();
        LocalConsulCheck.Result result = check.result();
        Reported last = reported.get(id);
        long ageNanos = last == null ? 0 : clock.monotonicNanos() - last.atNanos();
        boolean due = last == null
                || !last.status().equals(result.statusName())
                || ageNanos >= (last.output().equals(result.output()) ? REFRESH_INTERVAL_NANOS : OUTPUT_INTERVAL_NANOS);
        if (due && check.isKnown() && isRegistered(check) && !rejected.contains("check " + id)) {
            pending.add(new PendingReport(id, result, catalog.startUpdate(id, result, owner)));
            awaitReports(MAX_PENDING_REPORTS - 1);
        }
    }

    /** Waits for the oldest reports until at most {@code remaining} are in flight. */
    private void awaitReports(int remaining) {
        while (pending.size() > remaining) {
            PendingReport report = pending.remove();
            if (write("check " + report.checkId(), report.reply())) {
                onReported(report.checkId(), report.result());
            }
        }
    }

    private boolean write(String subject, Supplier<ConsulReply> write) {
        if (rejected.contains(subject)) {
            return false;
        }
        ConsulReply reply = write.get();
        if (reply.isOk()) {
            loggedErrors.remove(subject);
        } else if (reply.status() == 429) {
            pausedUntilNanos = clock.monotonicNanos() + RETRY_PAUSE_NANOS;
        } else if (!reply.isUnavailable()) {
            rejected.add(subject);
            if (loggedErrors.size() >= LocalConsulState.MAX_ENTRIES) {
                loggedErrors.clear();
            }
            boolean isNew = !reply.body().equals(loggedErrors.put(subject, reply.body()));
            if (isNew && reply.status() == 404) {
                requestComparison();
            } else if (isNew) {
                log.accept("The registry rejected " + subject + ": " + reply);
            }
        }
        return reply.isOk();
    }

    /**
     * Reads the node's entries in the catalog, forgets those that differ from the local state, and removes those that it lacks. Returns
     * false if the catalog could not be read.
     */
    private boolean compare() {
        CatalogEntries found = new CatalogEntries();
        found.read(ConsulCredential.AGENT);
        formerOwners.forEach(found::read);
        for (LocalConsulService service : state.services()) {
            if (!found.services.containsKey(service.id())) {
                found.read(service.owner()); // the agent may lack the permission to see the service
            }
        }
        Set<String> others = knowsCopies ? Set.of() : found.readOthers();
        if (found.incomplete) {
            pausedUntilNanos = clock.monotonicNanos() + RETRY_PAUSE_NANOS;
            requestComparison();
            return false;
        }
        copied.addAll(others);
        knowsCopies = true;
        rejected.clear();
        failed = null;
        state.services().forEach(service -> adoptTags(service, found.services.get(service.id())));
        awaitingTags.clear();
        services.keySet().removeIf(id -> !matches(state.findService(id).orElse(null), found.services.get(id)));
        checks.keySet()
                .removeIf(id ->
                        !found.checks.containsKey(id) || state.findCheck(id).isEmpty());
        reported.keySet().retainAll(checks.keySet());
        reported.replaceAll((id, last) -> {
            JsonNode check = found.checks.getOrDefault(id, MissingNode.getInstance());
            return new Reported(
                    check.path("Status").asText(), check.path("Output").asText(), last.atNanos());
        });
        inMaintenance.removeIf(
                id -> !found.checks.containsKey(id.isEmpty() ? "_node_maintenance" : "_service_maintenance:" + id));
        removeUnknown(found);
        endInheritedMaintenance(found);
        if (catalog.isAvailable()) {
            formerOwners.clear();
            crashes.clear();
        }
        return true;
    }

    /** Disables the node's maintenance mode if the agent did not enable it. A status override never appears as that of a node. */
    private void endInheritedMaintenance(CatalogEntries found) {
        mayInheritMaintenance &= state.nodeMaintenance() == null
                && found.checks.keySet().stream().anyMatch(id -> id.startsWith("_node_maintenance"));
        if (mayInheritMaintenance
                && write(
                        "the end of the node's maintenance mode",
                        () -> catalog.setMaintenance("", null, ConsulCredential.AGENT))) {
            log.accept("Disabled the maintenance mode of Consul node " + state.node()
                    + ", because this agent did not enable it, or has disabled it during an outage");
            mayInheritMaintenance = false;
        }
    }

    /** Takes the catalog's tags for a service with {@code EnableTagOverride}, unless a newer local definition is waiting to be written. */
    private void adoptTags(LocalConsulService local, @Nullable JsonNode remote) {
        ObjectNode json = local.json();
        if (remote != null
                && json.path("EnableTagOverride").asBoolean()
                && mayAdoptTags(local)
                && local.name().equals(remote.path("Service").asText())
                && !json.path("Tags").equals(remote.path("Tags"))) {
            LocalConsulService adopted = local.withTags(remote.path("Tags"));
            state.put(adopted);
            // Writing the tags back could replace newer ones. It is needed only if their writer has dropped the other
            // fields.
            if (remote.path("EnableTagOverride").asBoolean()) {
                services.replace(local.id(), json, adopted.json());
            }
        }
    }

    private boolean mayAdoptTags(LocalConsulService local) {
        return awaitingTags.contains(local.id()) || local.json().equals(services.get(local.id()));
    }

    private static boolean matches(@Nullable LocalConsulService local, @Nullable JsonNode remote) {
        return local != null
                && remote != null
                && local.json().path("Tags").equals(remote.path("Tags"))
                && local.name().equals(remote.path("Service").asText())
                && local.json().path("Port").equals(remote.path("Port"));
    }

    private void removeUnknown(CatalogEntries found) {
        found.readersOf.keySet().stream()
                .filter(id -> state.findService(id).isEmpty())
                .forEach(id -> write(
                        "the removal of service " + id,
                        () -> asAny(
                                found.readersOf.getOrDefault(id, Set.of()),
                                reader -> catalog.deregister(id, crashes.get(id), reader))));
        found.checks.forEach((id, check) -> {
            if (state.findCheck(id).isEmpty()
                    && check.path("Type").asText().equals("ttl")
                    && !id.equals("serfHealth")) {
                String serviceId = check.path("ServiceID").asText();
                if (serviceId.isEmpty()) {
                    write(
                            "the removal of check " + id,
                            () -> asAny(found.readers, reader -> catalog.deregisterCheck(id, reader)));
                } else {
                    services.remove(serviceId);
                }
            }
        });
    }

    /** Tries a write with each credential until the registry accepts one. */
    private static ConsulReply asAny(Set<ConsulCredential> readers, Function<ConsulCredential, ConsulReply> write) {
        ConsulReply reply = ConsulReply.OK;
        for (ConsulCredential reader : readers) {
            reply = write.apply(reader);
            if (reply.isOk() || reply.isUnavailable()) {
                break;
            }
        }
        return reply;
    }

    /** The services and checks that the catalog has for the node, as far as the readers may see them. */
    private final class CatalogEntries {
        private final Map<String, JsonNode> services = new HashMap<>();
        private final Map<String, JsonNode> checks = new HashMap<>();
        private final Set<ConsulCredential> readers = new LinkedHashSet<>();
        /** The readers that see each service. For any other, its deregistration would succeed without an effect. */
        private final Map<String, Set<ConsulCredential>> readersOf = new HashMap<>();

        private boolean incomplete;

        void read(ConsulCredential reader) {
            if (readers.add(reader)) {
                // Instances of other APIs and of the bridge can share the node's name, and are not the agent's to
                // remove.
                read("agent/services?registered-through=consul", reader).forEachEntry((id, service) -> {
                    services.put(id, service);
                    readersOf
                            .computeIfAbsent(id, absent -> new LinkedHashSet<>())
                            .add(reader);
                });
                read("agent/checks", reader).forEachEntry(checks::put);
            }
        }

        /** Returns the ids of the node's services that were not registered through the registry's Consul API. */
        Set<String> readOthers() {
            Set<String> ids = new HashSet<>();
            List.copyOf(readers)
                    .forEach(reader -> read("agent/services", reader).forEachEntry((id, service) -> ids.add(id)));
            ids.removeAll(services.keySet());
            return ids;
        }

        private JsonNode read(String path, ConsulCredential reader) {
            ConsulReply reply = catalog.get(path, reader);
            incomplete |= reply.isUnavailable();
            return reply.findJson().orElse(MissingNode.getInstance());
        }
    }
}
