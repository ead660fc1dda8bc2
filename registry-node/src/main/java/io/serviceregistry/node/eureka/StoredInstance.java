package io.serviceregistry.node.eureka;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.StatusOverride;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.service.InstanceDraft;
import io.serviceregistry.node.service.InstanceUpdate;
import io.serviceregistry.node.service.ReadOptions;
import io.serviceregistry.node.service.RejectedException;
import io.serviceregistry.node.service.UseCases;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes one registry instance on behalf of a Eureka caller. Eureka's requests depend on the stored record and have no lease id,
 * so each is a read followed by a conditional write, which is retried on a conflict. Non-blocking.
 */
record StoredInstance(UseCases useCases, Caller caller, InstanceKey key) {
    static final ReadOptions LOCAL = new ReadOptions(ReadOptions.Level.LOCAL, 0, 0);

    /** Maximum number of attempts of a conditional write. Each conflict means that another write to the same instance succeeded. */
    private static final int MAX_ATTEMPTS = 8;

    private static final Set<Rejection> OVERTAKEN = Set.of(
            Rejection.INSTANCE_EXISTS,
            Rejection.INSTANCE_NOT_FOUND,
            Rejection.LEASE_REPLACED,
            Rejection.LEASE_UNKNOWN,
            Rejection.REVISION_MISMATCH,
            Rejection.OVERRIDE_NOT_FOUND);

    /** Performs the write, if any, that the stored instance requires, and returns the response status. */
    interface Decision {
        CompletableFuture<HttpStatus> on(Optional<InstanceView> found);
    }

    static boolean isOvertaken(Throwable failure) {
        return Failures.cause(failure) instanceof RejectedException rejected && OVERTAKEN.contains(rejected.reason());
    }

    /**
     * Reads the instance and runs the write, retrying on conflicts. The read is linearizable, so a lagging node never reports an existing
     * instance as unknown.
     */
    CompletableFuture<HttpStatus> decide(Decision decision) {
        return decide(List.of(), decision);
    }

    /** Reads the instance and runs a registration, retrying on conflicts. The caller also needs the permission for each VIP. */
    CompletableFuture<HttpStatus> decide(List<String> vips, Decision decision) {
        return decide(vips, decision, MAX_ATTEMPTS);
    }

    private CompletableFuture<HttpStatus> decide(List<String> vips, Decision decision, int attempts) {
        return useCases.discovery()
                .findForOwner(caller, key, vips, ReadOptions.LINEARIZABLE)
                .thenCompose(decision::on)
                .exceptionallyCompose(failure -> attempts > 1 && isOvertaken(failure)
                        ? decide(vips, decision, attempts - 1)
                        : failedFuture(failure));
    }

    /**
     * Renews the lease if the local view has an instance that matches {@code isUsual}. This fast path needs no read barrier, because
     * applying the renewal verifies the lease. Otherwise, or on a conflict, runs {@code otherwise} after a linearizable read.
     */
    CompletableFuture<HttpStatus> renewOrDecide(
            Predicate<Instance> isUsual, HeartbeatBatches.Pacing pacing, Decision otherwise) {
        return useCases.discovery()
                .findForOwner(caller, key, List.of(), LOCAL)
                .thenCompose(found -> found.map(InstanceView::instance)
                        .filter(isUsual)
                        .map(there -> pacing.renew(there, () -> renew(there))
                                .exceptionallyCompose(
                                        failure -> isOvertaken(failure) ? decide(otherwise) : failedFuture(failure)))
                        .orElseGet(() -> decide(otherwise)));
    }

    CompletableFuture<HttpStatus> register(@Nullable Instance there, EurekaInstance next) {
        InstanceDraft draft = EurekaMapper.draft(there == null ? key : there.key(), next);
        return ok(useCases.registrations().replace(caller, draft, there == null ? 0 : there.modifiedRevision()));
    }

    CompletableFuture<HttpStatus> save(Instance there, EurekaInstance next) {
        return findUpdate(there, next).map(this::update).orElseGet(() -> register(there, next));
    }

    CompletableFuture<HttpStatus> saveAndRenew(Instance there, EurekaInstance next) {
        return findUpdate(there, next)
                .map(update -> update(update).thenCompose(updated -> renew(there)))
                .orElseGet(() -> register(there, next));
    }

    CompletableFuture<HttpStatus> deregister(Instance there) {
        return ok(useCases.registrations().deregister(caller, null, there.key(), there.leaseId()));
    }

    CompletableFuture<HttpStatus> addMetadata(Instance there, Map<String, String> entries) {
        Map<String, String> metadata = new TreeMap<>(there.spec().metadata());
        metadata.putAll(entries);
        return update(
                new InstanceUpdate(there.key(), there.leaseId(), there.modifiedRevision(), null, metadata, null, null));
    }

    CompletableFuture<HttpStatus> setOverride(Instance there, EurekaStatus status) {
        return ok(useCases.administration()
                .setOverride(
                        caller,
                        null,
                        OverrideScope.of(there.key()),
                        status.reported(),
                        "set through Eureka's API",
                        "",
                        0));
    }

    /** Clears the registry's status override if it applies to this instance only. */
    CompletableFuture<HttpStatus> clearOverride(InstanceView view) {
        StatusOverride override = view.override();
        return override != null
                        && override.scope()
                                .equals(OverrideScope.of(view.instance().key()))
                ? ok(useCases.administration().clearOverride(caller, null, override.scope()))
                : completedFuture(HttpStatus.OK);
    }

    /**
     * Returns the change as an update, or empty if it requires a new registration and lease. An instance that moves between Eureka and the
     * registry gets a new lease too, which fences a cancellation from the previous side. A weight that was set through another protocol is
     * kept until the weight in the metadata changes.
     */
    private static Optional<InstanceUpdate> findUpdate(Instance there, EurekaInstance next) {
        EurekaInstance kept = EurekaMapper.instance(there);
        InstanceDraft draft = EurekaMapper.draft(there.key(), next);
        InstanceSpec spec = there.spec();
        if (kept.copy() != next.copy()
                || !kept.ttl().equals(next.ttl())
                || !spec.endpoints().equals(draft.endpoints())
                || !spec.tags().equals(draft.tags())
                || !spec.zone().equals(draft.zone())) {
            return Optional.empty();
        }
        Long weight = kept.weight() == next.weight() ? null : Long.valueOf(draft.weight());
        return Optional.of(new InstanceUpdate(
                there.key(),
                there.leaseId(),
                there.modifiedRevision(),
                draft.status(),
                draft.metadata(),
                null,
                weight,
                draft.origin()));
    }

    private CompletableFuture<HttpStatus> update(InstanceUpdate update) {
        return ok(useCases.registrations().update(caller, null, update));
    }

    private CompletableFuture<HttpStatus> renew(Instance there) {
        return ok(useCases.registrations()
                .renew(caller, new long[] {there.leaseId()})
                .thenAccept(renewed -> {
                    if (!renewed.exceptions().unknown().isEmpty()
                            || !renewed.exceptions().replaced().isEmpty()) {
                        throw new RejectedException(renewed.position(), Rejection.LEASE_UNKNOWN, 0);
                    }
                }));
    }

    private static CompletableFuture<HttpStatus> ok(CompletableFuture<?> write) {
        return write.thenApply(done -> HttpStatus.OK);
    }
}
