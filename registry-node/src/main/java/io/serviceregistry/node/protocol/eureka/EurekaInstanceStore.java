package io.serviceregistry.node.protocol.eureka;

import static io.serviceregistry.node.api.request.ReadConsistencyParameters.LINEARIZABLE;
import static io.serviceregistry.node.api.request.ReadConsistencyParameters.LOCAL;
import static io.serviceregistry.node.core.catalog.command.UpdateInstance.KEEP_WEIGHT;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.operation.DiscoveryOperations.RegistrantLookup;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.protocol.common.ConditionalWrites;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
import io.serviceregistry.node.protocol.eureka.model.EurekaStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes one registry instance on behalf of a Eureka caller. Eureka's requests depend on the stored record and have no lease id,
 * so each is a read followed by a conditional write, which is retried on a conflict. Non-blocking.
 */
record EurekaInstanceStore(ApiOperations operations, ApiCaller caller, InstanceKey key) {

    /** Performs the write, if any, that the stored instance requires, and returns the response status. */
    interface WriteStep {
        CompletableFuture<HttpStatus> apply(Optional<InstanceView> found);
    }

    /**
     * Reads the instance and runs the write, retrying on conflicts. The read is linearizable, so a lagging node never reports an existing
     * instance as unknown.
     */
    CompletableFuture<HttpStatus> readAndWrite(WriteStep step) {
        return readAndWrite(List.of(), lookup -> step.apply(lookup.found()));
    }

    /** Reads the instance and runs a registration, retrying on conflicts. The caller also needs the permission for each VIP. */
    CompletableFuture<HttpStatus> readAndWrite(
            List<String> vips, Function<RegistrantLookup, CompletableFuture<HttpStatus>> step) {
        return ConditionalWrites.retryOnConflict(() -> find(vips, LINEARIZABLE).thenCompose(step));
    }

    /**
     * Renews the lease if the local view has an instance that matches {@code canRenew}. This fast path needs no read barrier, because
     * applying the renewal verifies the lease. Otherwise, or on a conflict, runs {@code fallback} after a linearizable read.
     */
    CompletableFuture<HttpStatus> renewOrElse(
            Predicate<Instance> canRenew, EurekaHeartbeatBatcher.RenewalPolicy policy, WriteStep fallback) {
        return find(List.of(), LOCAL)
                .thenCompose(lookup -> lookup.found()
                        .map(InstanceView::instance)
                        .filter(canRenew)
                        .map(existing -> policy.renew(existing, () -> renew(existing))
                                .exceptionallyCompose(failure -> ConditionalWrites.isConflict(failure)
                                        ? readAndWrite(fallback)
                                        : failedFuture(failure)))
                        .orElseGet(() -> readAndWrite(fallback)));
    }

    CompletableFuture<HttpStatus> register(@Nullable Instance existing, EurekaInstance next, boolean keepWeight) {
        InstanceSpec.Builder draft = EurekaMapper.draft(existing == null ? key : existing.key(), next);
        if (existing != null && keepWeight) {
            draft.weight(existing.declaredSpec().weight());
        }
        return ok(
                operations.registrations().replace(caller, draft, existing == null ? 0 : existing.modifiedRevision()));
    }

    CompletableFuture<HttpStatus> save(Instance existing, EurekaInstance next) {
        return asUpdate(existing, next).map(this::update).orElseGet(() -> register(existing, next, false));
    }

    CompletableFuture<HttpStatus> saveAndRenew(Instance existing, EurekaInstance next) {
        return asUpdate(existing, next)
                .map(update -> update(update).thenCompose(updated -> renew(existing)))
                .orElseGet(() -> register(existing, next, false));
    }

    CompletableFuture<HttpStatus> deregister(Instance existing) {
        return ok(operations.registrations().deregister(caller, null, existing.key(), existing.leaseId()));
    }

    CompletableFuture<HttpStatus> addMetadata(Instance existing, Map<String, String> entries) {
        SortedMap<String, String> metadata = new TreeMap<>(existing.spec().metadata());
        metadata.putAll(entries);
        return update(new UpdateInstance(
                existing.key(), existing.leaseId(), existing.modifiedRevision(), null, metadata, null, KEEP_WEIGHT));
    }

    CompletableFuture<HttpStatus> setOverride(Instance existing, EurekaStatus status) {
        OverrideScope scope = OverrideScope.of(existing.key());
        String reason = "set through Eureka's API";
        return ok(operations.overrides().setStatus(caller, null, scope, status.registryStatus(), reason, "", 0));
    }

    /** Clears the registry's status override if it applies to this instance only. */
    CompletableFuture<HttpStatus> clearOverride(InstanceView view) {
        StatusOverride override = view.override();
        OverrideScope own = OverrideScope.of(view.instance().key());
        return override != null && override.scope().equals(own)
                ? ok(operations.overrides().clearStatus(caller, null, own))
                : completedFuture(HttpStatus.OK);
    }

    /**
     * Returns the change as an update, or empty if it requires a new registration and lease. An instance that moves between Eureka and the
     * registry gets a new lease too, which fences a cancellation from the previous side. A weight that was set through another protocol is
     * kept until the weight in the metadata changes.
     */
    private static Optional<UpdateInstance> asUpdate(Instance existing, EurekaInstance next) {
        EurekaInstance current = EurekaMapper.instance(existing);
        InstanceSpec draft = EurekaMapper.draft(existing.key(), next).build();
        InstanceSpec spec = existing.spec().withDeclaredTags();
        if (current.copy() != next.copy()
                || !current.ttl().equals(next.ttl())
                || !spec.endpoints().equals(draft.endpoints())
                || !spec.tags().equals(draft.tags())
                || !spec.zone().equals(draft.zone())) {
            return Optional.empty();
        }
        int weight = current.weight() == next.weight() ? KEEP_WEIGHT : draft.weight();
        return Optional.of(new UpdateInstance(
                existing.key(),
                existing.leaseId(),
                existing.modifiedRevision(),
                draft.status(),
                draft.metadata(),
                null,
                weight,
                draft.origin()));
    }

    private CompletableFuture<RegistrantLookup> find(List<String> vips, ReadConsistencyParameters read) {
        return operations.discovery().findForRegistrant(caller, key, vips, read);
    }

    private CompletableFuture<HttpStatus> update(UpdateInstance update) {
        return ok(operations.registrations().update(caller, null, update));
    }

    private CompletableFuture<HttpStatus> renew(Instance existing) {
        return ok(ConditionalWrites.renew(operations.registrations(), caller, existing.leaseId()));
    }

    private static CompletableFuture<HttpStatus> ok(CompletableFuture<?> write) {
        return write.thenApply(done -> HttpStatus.OK);
    }
}
