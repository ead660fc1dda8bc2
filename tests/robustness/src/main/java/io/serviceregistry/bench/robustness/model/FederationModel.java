package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.RemoteRecord;
import io.serviceregistry.proto.log.v1.WeightScopeRecord;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.Optional;
import java.util.stream.Stream;

/** Models the commands that change remote clusters, and the homes of namespaces. */
record FederationModel(ModelState state) {
    private static final int MAX_REMOTES = 16;
    private static final int MAX_HOMES = 1_000;
    private static final int MAX_PRIORITY = 1_000_000;

    /** Returns true if a command writes a namespace whose home is a remote. */
    boolean isMisdirected(LoggedCommand command) {
        return !state.remotes.isEmpty()
                && namespace(command).flatMap(this::homeOf).isPresent();
    }

    private static Optional<String> namespace(LoggedCommand command) {
        return Optional.ofNullable(
                switch (command.getCommandCase()) {
                    case REGISTER -> command.getRegister().getSpec().getKey().getNamespace();
                    case UPDATE -> command.getUpdate().getKey().getNamespace();
                    case DEREGISTER -> command.getDeregister().getKey().getNamespace();
                    case REPORT_CHECK -> command.getReportCheck().getKey().getNamespace();
                    case SET_OVERRIDE -> command.getSetOverride().getKey().getNamespace();
                    case CLEAR_OVERRIDE -> command.getClearOverride().getKey().getNamespace();
                    case SET_WIDE_OVERRIDE ->
                        ModelOverrideScope.of(command.getSetWideOverride().getScope())
                                .namespace();
                    case CLEAR_WIDE_OVERRIDE ->
                        ModelOverrideScope.of(command.getClearWideOverride().getScope())
                                .namespace();
                    case SHIFT_TRAFFIC -> command.getShiftTraffic().getScope().getNamespace();
                    case SET_WEIGHT_OVERRIDE ->
                        command.getSetWeightOverride().getScope().getNamespace();
                    case EXTEND_HOLD -> command.getExtendHold().getNamespace();
                    case RELEASE_HOLD -> command.getReleaseHold().getNamespace();
                    case OPEN_SESSION -> command.getOpenSession().getName().getNamespace();
                    case CLOSE_SESSION -> command.getCloseSession().getNamespace();
                    case ACQUIRE_LOCK -> command.getAcquireLock().getLock().getNamespace();
                    case RELEASE_LOCK -> command.getReleaseLock().getLock().getNamespace();
                    case DELETE_NAMESPACE -> command.getDeleteNamespace().getNamespace();
                    case KEY_TRANSACTION -> command.getKeyTransaction().getNamespace();
                    default -> null;
                });
    }

    Outcome set(RemoteRecord command) {
        RemoteRecord previous = state.remotes.get(command.getName());
        RemoteRecord.Builder remote = command.toBuilder();
        if (!command.hasToken()) {
            if (previous == null || !mayKeepToken(previous, command)) {
                return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_INVALID_FIELD);
            }
            remote.setToken(previous.getToken());
        }
        if (previous == null && state.remotes.size() >= MAX_REMOTES) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_REMOTES, MAX_REMOTES);
        }
        for (int i = 0; i < command.getHomeNamespacesCount(); i++) {
            String namespace = command.getHomeNamespaces(i);
            if (hasData(namespace)
                    || !homeOf(namespace).orElse(command.getName()).equals(command.getName())) {
                return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_NAMESPACE_IN_USE, i);
            }
        }
        if (command.getPriority() == 0) {
            int highest = state.remotes.values().stream()
                    .mapToInt(RemoteRecord::getPriority)
                    .max()
                    .orElse(0);
            remote.setPriority(previous == null ? Math.min(highest + 1, MAX_PRIORITY) : previous.getPriority());
        }
        state.remotes.put(command.getName(), remote.build());
        return remote.build().equals(previous) ? ModelOutcomes.DONE : changed();
    }

    Outcome remove(String name) {
        return state.remotes.remove(name) == null
                ? ModelOutcomes.rejected(ErrorReason.ERROR_REASON_UNKNOWN_CLUSTER)
                : changed();
    }

    private static boolean mayKeepToken(RemoteRecord stored, RemoteRecord command) {
        if (stored.getToken().isEmpty()) {
            return true;
        }
        boolean newAddress = !stored.getAddressesList().containsAll(command.getAddressesList());
        return stored.getTls() == command.getTls()
                && stored.getCaPem().equals(command.getCaPem())
                && stored.getServerName().equals(command.getServerName())
                && !(newAddress && command.getCaPem().isEmpty());
    }

    Optional<String> homeOf(String namespace) {
        return state.remotes.values().stream()
                .filter(remote -> remote.getHomeNamespacesList().contains(namespace))
                .map(RemoteRecord::getName)
                .findAny();
    }

    private boolean hasData(String namespace) {
        return Stream.of(
                        state.services.keySet().stream().map(ModelServiceKey::namespace),
                        state.overrides.keySet().stream().map(ModelOverrideScope::namespace),
                        state.weights.keySet().stream().map(WeightScopeRecord::getNamespace),
                        state.sessions.values().stream()
                                .map(session -> session.getSpec().getName().getNamespace()),
                        state.keys.keySet().stream().map(ModelName::namespace))
                .anyMatch(namespaces -> namespaces.anyMatch(namespace::equals));
    }

    /** Makes a remote the home of a namespace that it took over, or blocks the locks of the namespace if that is not possible. */
    void handOver(String name, String namespace) {
        if (homeOf(namespace).isPresent()) {
            return;
        }
        RemoteRecord remote = state.remotes.get(name);
        if (remote == null || hasData(namespace) || remote.getHomeNamespacesCount() >= MAX_HOMES) {
            state.movedNamespaces.add(namespace);
            return;
        }
        var homes = Stream.concat(remote.getHomeNamespacesList().stream(), Stream.of(namespace))
                .sorted()
                .toList();
        state.remotes.put(
                name,
                remote.toBuilder()
                        .clearHomeNamespaces()
                        .addAllHomeNamespaces(homes)
                        .build());
        changed();
    }

    private Outcome changed() {
        state.movedNamespaces.removeIf(namespace -> homeOf(namespace).isPresent());
        state.remotesRevision = state.revision + 1;
        return ModelOutcomes.DONE;
    }
}
