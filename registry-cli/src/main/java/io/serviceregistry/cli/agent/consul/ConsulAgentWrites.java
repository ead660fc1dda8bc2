package io.serviceregistry.cli.agent.consul;

import io.serviceregistry.cli.agent.consul.config.AgentCheckDefinition;
import io.serviceregistry.cli.agent.consul.config.AgentServiceDefinition;
import io.serviceregistry.cli.agent.consul.config.ConsulAgentConfig;
import io.serviceregistry.cli.agent.consul.upstream.AgentIdentity;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.client.CheckStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the {@link LocalConsulState} for API requests and configuration files. Blocks, and is confined to the sync thread.
 *
 * <p>The agent knows no permissions, so it first sends a change to the registry with the caller's token, and applies it only if the
 * registry does. While the registry is unavailable, a caller may add entries, and change those that were registered with its own token.
 * Anti-entropy writes such a change later, with that token.
 *
 * <p>Only a registration proves a permission. Any other write names its target by id, and succeeds if the caller cannot see that entry or
 * has registered another one with the same id. Such a write is therefore preceded by {@link #authorize}.
 */
public final class ConsulAgentWrites {
    /** The registry keeps no more of the reason of a crash. */
    private static final int MAX_REASON_CHARS = 255;

    private final LocalConsulState state;
    private final ConsulCatalogWriter catalog;
    private final ConsulAntiEntropy antiEntropy;
    private final AgentIdentity identity;
    private final boolean remoteScripts;

    ConsulAgentWrites(
            LocalConsulState state,
            ConsulCatalogWriter catalog,
            ConsulAntiEntropy antiEntropy,
            AgentIdentity identity,
            boolean remoteScripts) {
        this.state = state;
        this.catalog = catalog;
        this.antiEntropy = antiEntropy;
        this.identity = identity;
        this.remoteScripts = remoteScripts;
    }

    /** Registers a service. Unless {@code replaceChecks} is set, it keeps the checks that the definition does not mention. */
    public void register(AgentServiceDefinition definition, boolean replaceChecks, ConsulCredential caller) {
        Optional<LocalConsulService> previous = state.findService(definition.id());
        List<LocalConsulCheck> added = prepare(definition.checks(), caller);
        List<LocalConsulCheck> checks = merge(replaceChecks ? List.of() : state.checksOf(definition.id()), added);
        if (previous.isEmpty() && state.services().size() >= LocalConsulState.MAX_ENTRIES) {
            throw full("services");
        }
        if (previous.isPresent() && !previous.get().name().equals(definition.name())) {
            // The permission for the new name does not cover the service that it replaces.
            authorize(definition.id(), previous.get().owner(), caller);
        }
        LocalConsulService service = new LocalConsulService(
                definition.json(),
                caller,
                false,
                previous.map(LocalConsulService::maintenance).orElse(null));
        putService(service, checks, previous.map(LocalConsulService::owner).orElse(caller), caller);
    }

    /** Deregisters a service. As in Consul, a service of a file returns with the next reload. */
    public void deregister(String id, ConsulCredential caller) {
        LocalConsulService service =
                state.findService(id).orElseThrow(() -> ConsulRequestException.unknown("service", id));
        authorize(id, service.owner(), caller);
        if (!isApplied(catalog.deregister(id, null, caller), service.owner(), caller)) {
            antiEntropy.onRemoved(caller);
        }
        state.removeService(id);
        antiEntropy.forgetService(id);
    }

    public void registerCheck(AgentCheckDefinition definition, ConsulCredential caller) {
        LocalConsulCheck check = prepare(List.of(definition), caller).get(0);
        if (definition.serviceId().isEmpty()) {
            ConsulCredential owner =
                    state.findCheck(definition.id()).map(old -> old.owner).orElse(caller);
            ConsulReply reply = catalog.registerNodeCheck(check, caller);
            if (requireOnlineForScripts(isApplied(reply, owner, caller), List.of(check))) {
                antiEntropy.onRegistered(check);
            }
            state.put(check);
            return;
        }
        LocalConsulService service = state.findService(definition.serviceId())
                .orElseThrow(() ->
                        new ConsulRequestException(400, "ServiceID \"" + definition.serviceId() + "\" does not exist"));
        putService(service, merge(state.checksOf(service.id()), List.of(check)), service.owner(), caller);
    }

    public void deregisterCheck(String id, ConsulCredential caller) {
        LocalConsulCheck check = state.findCheck(id).orElseThrow(() -> ConsulRequestException.unknown("check", id));
        LocalConsulService service =
                state.findService(check.definition.serviceId()).orElse(null);
        if (service != null) {
            List<LocalConsulCheck> others = state.checksOf(service.id()).stream()
                    .filter(other -> !other.equals(check))
                    .toList();
            putService(service, others, service.owner(), caller);
            return;
        }
        authorize("", check.owner, caller);
        var unused = isApplied(catalog.deregisterCheck(id, caller), check.owner, caller);
        state.remove(check);
        antiEntropy.onRemoved(caller);
    }

    /** Records the result of a TTL check. */
    public void report(String id, CheckStatus status, String output, ConsulCredential caller) {
        LocalConsulCheck check = state.findCheck(id).orElseThrow(() -> ConsulRequestException.unknown("check", id));
        if (!check.isTtl()) {
            throw new ConsulRequestException(500, "CheckID \"" + id + "\" does not have associated TTL");
        }
        LocalConsulCheck.Result result = new LocalConsulCheck.Result(status, output);
        ConsulCredential owner = identity.areSame(check.reporter(), caller) ? caller : state.ownerOf(check);
        authorize(check.definition.serviceId(), owner, caller);
        if (isApplied(withRepair(() -> catalog.update(id, result, caller)), owner, caller)) {
            antiEntropy.onReported(id, result);
        }
        check.report(result, caller);
    }

    /** Enables maintenance mode, or disables it if the reason is null. An empty service id means the node. */
    public void setMaintenance(String serviceId, @Nullable String reason, ConsulCredential caller) {
        if (!serviceId.isEmpty() && state.findService(serviceId).isEmpty()) {
            throw ConsulRequestException.unknown("service", serviceId);
        }
        ConsulCredential owner =
                state.findService(serviceId).map(LocalConsulService::owner).orElse(ConsulCredential.AGENT);
        authorize(serviceId, owner, caller);
        if (!isApplied(withRepair(() -> catalog.setMaintenance(serviceId, reason, caller)), owner, caller)) {
            antiEntropy.forgetMaintenance(serviceId);
        }
        if (serviceId.isEmpty()) {
            state.setNodeMaintenance(reason);
        } else {
            state.findService(serviceId).ifPresent(service -> state.put(service.withMaintenance(reason)));
        }
    }

    /** Replaces the entries that come from files. An unchanged check keeps running. */
    void define(ConsulAgentConfig config) {
        Set<String> serviceIds = config.services(state.namespace()).stream()
                .map(AgentServiceDefinition::id)
                .collect(Collectors.toSet());
        Set<String> checkIds = config.checks(state.namespace()).stream()
                .map(AgentCheckDefinition::id)
                .collect(Collectors.toSet());
        for (LocalConsulService service : state.services()) {
            if (service.fromFile() && !serviceIds.contains(service.id())) {
                remove(service);
            }
        }
        for (LocalConsulCheck check : state.ownChecks()) {
            if (check.fromFile && !checkIds.contains(check.definition.id())) {
                state.remove(check);
                antiEntropy.onRemoved(check.owner);
            }
        }
        for (AgentServiceDefinition service : config.services(state.namespace())) {
            String maintenance = state.findService(service.id())
                    .map(LocalConsulService::maintenance)
                    .orElse(null);
            state.put(new LocalConsulService(
                    service.json(), ConsulCredential.ofDefinition(service.token()), true, maintenance));
        }
        for (AgentCheckDefinition check : config.checks(state.namespace())) {
            boolean unchanged = state.findCheck(check.id())
                    .filter(old -> old.fromFile && old.definition.equals(check))
                    .isPresent();
            if (!unchanged
                    && (check.serviceId().isEmpty()
                            || state.findService(check.serviceId()).isPresent())) {
                state.put(state.prepare(check, ConsulCredential.ofDefinition(check.token()), true));
            }
        }
        antiEntropy.requestComparison();
    }

    /** Removes a service whose check has been critical for too long. That is a crash, unless the service is in maintenance. */
    void removeCritical(LocalConsulService service, LocalConsulCheck check) {
        if (service.maintenance() == null && state.nodeMaintenance() == null) {
            String reason =
                    check.definition + " was CRITICAL: " + check.result().output();
            antiEntropy.onCrashed(service.id(), reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)));
        }
        remove(service);
    }

    /** Removes a service on the agent's own decision. */
    private void remove(LocalConsulService service) {
        state.removeService(service.id());
        antiEntropy.onRemoved(service.owner());
    }

    /**
     * Throws unless the caller is the owner, or may change the service or, if the id is empty, the node. The registry decides that when the
     * agent repeats the service's registration or the node's heartbeat with the caller's token.
     */
    void authorize(String serviceId, ConsulCredential owner, ConsulCredential caller) {
        if (identity.areSame(owner, caller)) {
            return;
        }
        LocalConsulService service = state.findService(serviceId).orElse(null);
        if (service == null) {
            var unused = isApplied(catalog.renewNode(caller), owner, caller);
            return;
        }
        ConsulReply reply = catalog.register(service, state.checksOf(serviceId), caller);
        if (reply.status() == 400 && catalog.lacksService(serviceId, service.owner())) {
            return; // any caller may change a service that the registry rejects as invalid
        }
        var unused = isApplied(reply, owner, caller);
        antiEntropy.forgetService(
                serviceId); // it now depends on the caller's permission for the node, so the owner registers it again
    }

    private void putService(
            LocalConsulService service,
            List<LocalConsulCheck> checks,
            ConsulCredential owner,
            ConsulCredential caller) {
        if (checks.size() > AgentServiceDefinition.MAX_CHECKS) {
            throw new ConsulRequestException(
                    400, "A service has at most " + AgentServiceDefinition.MAX_CHECKS + " checks");
        }
        List<LocalConsulCheck> before = state.checksOf(service.id());
        List<LocalConsulCheck> added =
                checks.stream().filter(check -> !before.contains(check)).toList();
        if (requireOnlineForScripts(isApplied(catalog.register(service, checks, caller), owner, caller), added)) {
            antiEntropy.onRegistered(service, checks);
        } else {
            antiEntropy.forgetService(service.id());
        }
        state.put(service);
        added.forEach(state::put);
        state.checksOf(service.id()).stream()
                .filter(check -> !checks.contains(check))
                .forEach(state::remove);
    }

    private List<LocalConsulCheck> prepare(List<AgentCheckDefinition> checks, ConsulCredential caller) {
        for (AgentCheckDefinition check : checks) {
            if (check.isScript() && !remoteScripts) {
                throw new ConsulRequestException(
                        400,
                        "Scripts are disabled on this agent from remote calls; to enable them, set enable_script_checks");
            }
            Optional<LocalConsulCheck> previous = state.findCheck(check.id());
            if (previous.filter(old -> !old.definition.serviceId().equals(check.serviceId()))
                    .isPresent()) {
                throw new ConsulRequestException(
                        400, "Invalid check: another service or the node has the CheckID \"" + check.id() + '"');
            }
            if (previous.isEmpty() && state.checks().size() >= LocalConsulState.MAX_ENTRIES) {
                throw full("checks");
            }
        }
        return checks.stream().map(check -> state.prepare(check, caller, false)).toList();
    }

    private static List<LocalConsulCheck> merge(List<LocalConsulCheck> existing, List<LocalConsulCheck> added) {
        Map<String, LocalConsulCheck> byId = new LinkedHashMap<>();
        Stream.concat(existing.stream(), added.stream()).forEach(check -> byId.put(check.definition.id(), check));
        return List.copyOf(byId.values());
    }

    /** Runs a write on an entry, and repeats it after a repair if the catalog has lost the entry. */
    private ConsulReply withRepair(Supplier<ConsulReply> write) {
        ConsulReply reply = write.get();
        if (reply.status() != 404) {
            return reply;
        }
        antiEntropy.requestComparison();
        antiEntropy.sync();
        return write.get();
    }

    /** Returns true if the registry has applied a change, and false if the agent may apply it alone. Throws otherwise. */
    private boolean isApplied(ConsulReply reply, ConsulCredential owner, ConsulCredential caller) {
        if (!reply.isOk() && !(reply.status() >= 500 && identity.areSame(owner, caller))) {
            throw new ConsulRequestException(reply.status(), reply.body());
        }
        return reply.isOk();
    }

    /** Returns {@code applied}. A command never runs for a caller that the registry has not authorized. */
    private static boolean requireOnlineForScripts(boolean applied, List<LocalConsulCheck> added) {
        if (!applied && added.stream().anyMatch(check -> check.definition.isScript())) {
            throw new ConsulRequestException(
                    500, "A script check cannot be registered while the registry is unavailable");
        }
        return applied;
    }

    private static ConsulRequestException full(String entries) {
        return new ConsulRequestException(429, "An agent has at most " + LocalConsulState.MAX_ENTRIES + " " + entries);
    }
}
