package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.CheckStatus;
import io.serviceregistry.proto.log.v1.CloseSession;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.QuotaRecord;
import io.serviceregistry.proto.log.v1.SessionRecord;
import io.serviceregistry.proto.log.v1.Status;
import io.serviceregistry.proto.log.v1.WeightScopeRecord;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.List;
import java.util.stream.Stream;

/**
 * Models the deletion of a namespace, as specified in docs/internals/model.md. The model does not count the records of the change history,
 * so it knows only deletions that one command completes.
 */
record NamespaceDeletionModel(ModelState state, String namespace) {
    static final int LEVEL = 14;
    static final String NODES_PREFIX = "_consul.";

    Outcome delete(boolean force, RegistrationModel registrations, LockModel locks, AccessControlModel grants) {
        List<InstanceRecord> instances = state.allInstances()
                .filter(each -> owns(each.getSpec().getKey().getNamespace()))
                .toList();
        List<SessionRecord> sessions = state.sessions.values().stream()
                .filter(each ->
                        !each.getRevoked() && owns(each.getSpec().getName().getNamespace()))
                .toList();
        if (instances.isEmpty() && sessions.isEmpty() && !hasOtherRows(force)) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_NAMESPACE_NOT_FOUND);
        }
        if (!state.unconfirmedRemotes.isEmpty()) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_NAMESPACE_IN_USE);
        }
        if (!force
                && (instances.stream().anyMatch(NamespaceDeletionModel::isLive)
                        || sessions.stream().anyMatch(each -> each.getSpec().getTtlMillis() != 0))) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_NAMESPACE_IN_USE, 1);
        }
        instances.forEach(each -> registrations.deregister(each.getSpec().getKey(), 0));
        // No client id has a line break, so the sessions are taken away from their openers.
        sessions.forEach(each -> locks.close(
                CloseSession.newBuilder()
                        .setNamespace(each.getSpec().getName().getNamespace())
                        .setSessionId(each.getSessionId())
                        .build(),
                "\n"));
        new KeyValueModel(state).deleteNamespaces(List.of(namespace, NODES_PREFIX + namespace));
        state.overrides.keySet().removeIf(scope -> owns(scope.namespace()));
        state.weights.keySet().removeIf(scope -> owns(scope.getNamespace()));
        state.lapses.values().removeIf(lapse -> owns(lapse.getNamespace()));
        state.discardReplaced(name -> owns(name.service().namespace()));
        state.removedByRegistry.removeIf(name -> owns(name.service().namespace()));
        state.namespacesWithHistory.removeIf(this::owns);
        grants.removeNamespace(namespace);
        state.quotas.keySet().removeIf(this::owns);
        if (force) {
            state.quotas.put(
                    namespace,
                    QuotaRecord.newBuilder()
                            .setNamespace(namespace)
                            .setMaxSizeBytes(1)
                            .setCeilingBytes(1)
                            .build());
        }
        return ModelOutcomes.DONE;
    }

    boolean hasGrants() {
        return state.grants.values().stream()
                .anyMatch(grant -> !grant.equals(AccessControlModel.without(grant, namespace)));
    }

    private boolean hasOtherRows(boolean force) {
        Stream<String> quotas = state.quotas.values().stream()
                .filter(quota -> quota.getCeilingBytes() != 1
                        || (!force && quota.getNamespace().equals(namespace)))
                .map(QuotaRecord::getNamespace);
        return hasGrants()
                || Stream.of(
                                quotas,
                                state.namespacesWithHistory.stream(),
                                state.keys.keySet().stream().map(ModelName::namespace),
                                state.overrides.keySet().stream().map(ModelOverrideScope::namespace),
                                state.weights.keySet().stream().map(WeightScopeRecord::getNamespace))
                        .anyMatch(names -> names.anyMatch(this::owns));
    }

    private static boolean isLive(InstanceRecord instance) {
        if (instance.getSpec().getMetadataList().stream()
                .anyMatch(entry -> entry.getKey().equals("registry.source"))) {
            return instance.getSpec().getStatus() != Status.STATUS_DOWN;
        }
        var checks = instance.getSpec().getChecksList();
        return instance.getSpec().getTtlMillis() != 0
                ? !instance.hasLapsedAtMillis()
                : !checks.isEmpty()
                        && checks.stream().noneMatch(check -> check.getStatus() == CheckStatus.CHECK_STATUS_CRITICAL);
    }

    private boolean owns(String name) {
        return name.equals(namespace) || name.equals(NODES_PREFIX + namespace);
    }
}
