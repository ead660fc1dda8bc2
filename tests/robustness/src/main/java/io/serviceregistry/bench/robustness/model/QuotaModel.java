package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.QuotaRecord;
import io.serviceregistry.proto.log.v1.SetDataLimit;
import io.serviceregistry.proto.log.v1.SetQuota;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Models the limit on data and the quotas of namespaces, as specified in docs/internals/model.md. */
record QuotaModel(ModelState state) {
    /** The name of the cluster's row, and the namespace of grants. */
    static final String CLUSTER = "";

    private static final int MAX_QUOTAS = 10_000;
    private static final int DATA_SIZE = 1;
    private static final int NAMESPACE_SIZE = 2;
    private static final int NAMESPACE_INSTANCES = 3;
    private static final int QUOTAS = 4;

    /** The part of the reserve that a write may use. */
    enum Reserve {
        NONE,
        HALF,
        ALL
    }

    Outcome set(SetQuota command) {
        String namespace = command.getNamespace();
        boolean adds = !state.quotas.containsKey(namespace)
                && (command.getMaxInstances() != 0 || command.getMaxSizeBytes() != 0);
        if (adds && state.quotas.size() - (state.quotas.containsKey(CLUSTER) ? 1 : 0) >= MAX_QUOTAS) {
            return exceeded(QUOTAS, MAX_QUOTAS);
        }
        if (!adds && !state.quotas.containsKey(namespace) && state.level >= ModelOutcomes.UNCHANGED_LEVEL) {
            return ModelOutcomes.unchanged(0);
        }
        put(namespace, command.getMaxInstances(), command.getMaxSizeBytes(), usage().getOrDefault(namespace, 0L));
        return ModelOutcomes.DONE;
    }

    Outcome set(SetDataLimit command) {
        if (command.getProposerTerm() == state.term && command.getMaxSizeBytes() != maxDataBytes()) {
            put(CLUSTER, 0, command.getMaxSizeBytes(), storedBytes());
        }
        return ModelOutcomes.DONE;
    }

    long maxDataBytes() {
        return state.quotas
                .getOrDefault(CLUSTER, QuotaRecord.getDefaultInstance())
                .getMaxSizeBytes();
    }

    /** Returns the rejection of a spec that would add or replace an instance, or empty if it fits. */
    Optional<Outcome> check(InstanceSpec spec, Reserve reserve) {
        ModelInstanceKey name = ModelInstanceKey.of(spec.getKey());
        String namespace = name.service().namespace();
        if (state.find(name).isEmpty() && !fitsInstances(namespace, 1, reserve)) {
            return Optional.of(exceeded(NAMESPACE_INSTANCES, quotaOf(namespace).getMaxInstances()));
        }
        return check(namespace, addedBy(spec), reserve);
    }

    /** Returns the bytes that registering a spec adds. */
    long addedBy(InstanceSpec spec) {
        ModelInstanceKey name = ModelInstanceKey.of(spec.getKey());
        long before =
                state.find(name).map(old -> ModelSizes.instance(old.getSpec())).orElse(0L);
        long ofService = state.sizeOf(name.service()) == 0 ? ModelSizes.service(name.service()) : 0;
        return ModelSizes.instance(spec) + ofService - before;
    }

    /** Returns the rejection of an override that adds bytes, or empty if it fits. */
    Optional<Outcome> check(ModelOverrideScope scope, long bytes) {
        boolean applies = state.allInstances().anyMatch(instance -> scope.covers(instance.getSpec()));
        return check(scope.namespace(), bytes, applies ? Reserve.ALL : Reserve.NONE);
    }

    /** Returns the rejection of a write that adds bytes to a namespace, or empty if they fit. */
    Optional<Outcome> check(String namespace, long bytes, Reserve reserve) {
        if (bytes <= 0) {
            return Optional.empty();
        }
        if (!fitsNamespace(namespace, bytes, reserve)) {
            return Optional.of(exceeded(NAMESPACE_SIZE, quotaOf(namespace).getMaxSizeBytes()));
        }
        return fitsCluster(bytes, reserve) ? Optional.empty() : Optional.of(exceeded(DATA_SIZE, maxDataBytes()));
    }

    boolean fitsInstances(String namespace, int added, Reserve reserve) {
        QuotaRecord own = quotaOf(namespace);
        long base = own.getMaxInstances() + own.getExcessInstances();
        long allowed = reserve == Reserve.ALL ? base + (base + 7) / 8 : base;
        return own.getMaxInstances() <= 0 || instancesIn(namespace) + added <= allowed;
    }

    boolean fitsNamespace(String namespace, long bytes, Reserve reserve) {
        QuotaRecord own = quotaOf(namespace);
        return own.getMaxSizeBytes() <= 0 || usage().getOrDefault(namespace, 0L) + bytes <= bound(own, reserve);
    }

    boolean fitsCluster(long bytes, Reserve reserve) {
        QuotaRecord cluster = state.quotas.getOrDefault(CLUSTER, QuotaRecord.getDefaultInstance());
        return cluster.getMaxSizeBytes() <= 0 || totalBytes() + bytes <= bound(cluster, reserve);
    }

    boolean countsExpiries() {
        return excessOfExpiries() > 0;
    }

    long totalBytes() {
        return storedBytes() + excessOfExpiries();
    }

    private long excessOfExpiries() {
        long expiries =
                state.lapses.values().stream().mapToLong(ModelSizes::expiry).sum();
        return maxDataBytes() > 0 ? Math.max(0, expiries - maxDataBytes() / 4) : 0;
    }

    private long storedBytes() {
        return usage().values().stream().mapToLong(Long::longValue).sum();
    }

    private Map<String, Long> usage() {
        Map<String, Long> usage = new HashMap<>(state.instanceBytes);
        BiConsumer<String, Long> add = (namespace, bytes) -> usage.merge(namespace, bytes, Long::sum);
        state.services.keySet().forEach(service -> add.accept(service.namespace(), ModelSizes.service(service)));
        state.overrides.forEach((scope, row) -> add.accept(scope.namespace(), ModelSizes.override(row)));
        state.weights.forEach((scope, row) -> add.accept(scope.getNamespace(), ModelSizes.weight(row)));
        state.sessions
                .values()
                .forEach(row -> add.accept(row.getSpec().getName().getNamespace(), ModelSizes.session(row.getSpec())));
        state.claims()
                .forEach(row ->
                        add.accept(row.getLock().getNamespace(), ModelSizes.claim(row.getLock(), row.getValue())));
        state.keys.forEach((key, row) -> add.accept(key.namespace(), ModelSizes.key(row)));
        state.lockDelays.keySet().forEach(key -> add.accept(key.namespace(), ModelSizes.lockDelay(key)));
        state.grants.values().forEach(row -> add.accept(CLUSTER, ModelSizes.grant(row)));
        return usage;
    }

    private long instancesIn(String namespace) {
        return state.services.keySet().stream()
                .filter(service -> service.namespace().equals(namespace))
                .mapToLong(state::sizeOf)
                .sum();
    }

    private QuotaRecord quotaOf(String namespace) {
        QuotaRecord none = QuotaRecord.getDefaultInstance();
        String prefix = NamespaceDeletionModel.NODES_PREFIX;
        QuotaRecord ofOwner = namespace.startsWith(prefix)
                ? state.quotas.getOrDefault(namespace.substring(prefix.length()), none)
                : none;
        if (ofOwner.getCeilingBytes() == 1 && state.level >= NamespaceDeletionModel.LEVEL) {
            return ofOwner;
        }
        return namespace.equals(CLUSTER) ? none : state.quotas.getOrDefault(namespace, none);
    }

    private void put(String namespace, long maxInstances, long maxBytes, long usedBytes) {
        if (maxInstances == 0 && maxBytes == 0) {
            state.quotas.remove(namespace);
            return;
        }
        long base = maxBytes > 0 ? Math.max(maxBytes, usedBytes) : 0;
        state.quotas.put(
                namespace,
                QuotaRecord.newBuilder()
                        .setNamespace(namespace)
                        .setMaxInstances(maxInstances)
                        .setMaxSizeBytes(maxBytes)
                        .setCeilingBytes(base + base / 8)
                        .setExcessInstances(maxInstances > 0 ? Math.max(0, instancesIn(namespace) - maxInstances) : 0)
                        .build());
    }

    private static long bound(QuotaRecord quota, Reserve reserve) {
        long base = quota.getCeilingBytes() - quota.getCeilingBytes() / 9;
        return switch (reserve) {
            case NONE -> base;
            case HALF -> base + base / 16;
            case ALL -> quota.getCeilingBytes();
        };
    }

    private static Outcome exceeded(int limit, long value) {
        Outcome.Builder outcome = ModelOutcomes.rejected(ErrorReason.ERROR_REASON_REGISTRY_FULL, value).toBuilder();
        outcome.getRejectedBuilder().setLimit(limit);
        return outcome.build();
    }
}
