package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.bench.robustness.model.QuotaModel.Reserve;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.InstanceSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Models which expired instances a registration evicts at a limit, as specified in docs/internals/model.md. */
record EvictionModel(ModelState state, ReadModel reads) {
    /** Returns the shortest run of candidates without which the spec fits, or none if there is no such run. */
    List<InstanceRecord> evictedBy(InstanceSpec spec, Reserve reserve) {
        List<InstanceRecord> candidates = candidates(ModelInstanceKey.of(spec.getKey()));
        return IntStream.rangeClosed(1, candidates.size())
                .mapToObj(count -> candidates.subList(0, count))
                .filter(evicted -> fits(spec, evicted, reserve))
                .findFirst()
                .orElse(List.of());
    }

    private List<InstanceRecord> candidates(ModelInstanceKey name) {
        return state.services.keySet().stream()
                .filter(service -> !service.namespace().startsWith("_consul."))
                .sorted(Comparator.comparing((ModelServiceKey service) -> !service.equals(name.service()))
                        .thenComparing(service ->
                                !service.namespace().equals(name.service().namespace()))
                        .thenComparing(service -> state.holds.containsKey(service))
                        .thenComparingLong(service -> -expired(service).count()))
                .flatMap(service -> candidatesIn(service, name).stream())
                .toList();
    }

    private List<InstanceRecord> candidatesIn(ModelServiceKey service, ModelInstanceKey name) {
        boolean own = service.equals(name.service());
        List<InstanceRecord> candidates = new ArrayList<>(expired(service)
                .filter(each -> own
                        ? !ModelInstanceKey.of(each).equals(name)
                        : each.getSpec().hasRemoveAfterMillis())
                .sorted(Comparator.comparingLong(InstanceRecord::getLapsedAtMillis))
                .toList());
        List<InstanceRecord> healthy = healthy(candidates);
        if (!healthy.isEmpty()
                && healthy.size() == healthy(state.members(service).values()).size()) {
            InstanceRecord last = healthy.get(healthy.size() - 1);
            candidates.remove(last);
            if (own) {
                candidates.add(last);
            }
        }
        return candidates;
    }

    private boolean fits(InstanceSpec spec, List<InstanceRecord> evicted, Reserve reserve) {
        ModelInstanceKey name = ModelInstanceKey.of(spec.getKey());
        ModelServiceKey own = name.service();
        List<InstanceRecord> inNamespace = evicted.stream()
                .filter(each -> ModelInstanceKey.of(each).service().namespace().equals(own.namespace()))
                .toList();
        QuotaModel quotas = new QuotaModel(state);
        boolean countsFit = state.sizeOf(own) - countIn(own, evicted) < state.settings.getMaxInstancesPerService()
                && state.instances() - evicted.size() < state.settings.getMaxInstances()
                && quotas.fitsInstances(
                        own.namespace(), 1 - inNamespace.size(), inNamespace.isEmpty() ? reserve : Reserve.ALL);
        long toNamespace = quotas.addedBy(spec) - freedBy(inNamespace, own);
        long toCluster = quotas.addedBy(spec) - freedBy(evicted, own);
        return (countsFit || state.find(name).isPresent())
                && quotas.fitsNamespace(own.namespace(), toNamespace, toNamespace > 0 ? reserve : Reserve.ALL)
                && quotas.fitsCluster(toCluster, toCluster > 0 ? reserve : Reserve.ALL);
    }

    private long freedBy(List<InstanceRecord> evicted, ModelServiceKey own) {
        return evicted.stream()
                        .mapToLong(each -> ModelSizes.instance(each.getSpec()))
                        .sum()
                + state.services.keySet().stream()
                        .filter(service -> !service.equals(own) && countIn(service, evicted) == state.sizeOf(service))
                        .mapToLong(ModelSizes::service)
                        .sum();
    }

    private static long countIn(ModelServiceKey service, List<InstanceRecord> instances) {
        return instances.stream()
                .filter(each -> ModelInstanceKey.of(each).service().equals(service))
                .count();
    }

    private Stream<InstanceRecord> expired(ModelServiceKey service) {
        return state.members(service).values().stream().filter(InstanceRecord::hasLapsedAtMillis);
    }

    private List<InstanceRecord> healthy(Collection<InstanceRecord> instances) {
        return instances.stream()
                .filter(each -> reads.withoutLease(each).getHealthy())
                .toList();
    }
}
