package io.serviceregistry.cli.kubernetes.importer;

import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.sync.CopyTarget;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.client.AsyncRegistryClient;
import io.serviceregistry.client.IndeterminateException;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceExistsException;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.UnauthenticatedException;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.WatchedInstances;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes the imported instances to the registry. Every write is conditional on the absence of the instance or on its lease id, so it never
 * affects another client's instance, unless that has the id, the endpoints and the lease policy of an imported one.
 */
public final class ImportedInstanceWriter
        implements CopyTarget<InstanceKey, InstanceSpec, ImportedInstanceWriter.Copy> {
    /** Enough for the registry to batch the writes, and few enough to leave its write queues to other clients. */
    public static final int MAX_CONCURRENT_WRITES = 256;

    /** An imported instance in the registry. */
    public record Copy(InstanceSpec spec, long leaseId) {
        static Copy of(Instance instance) {
            return new Copy(instance.declaredSpec(), instance.leaseId());
        }
    }

    /** The result of a write, which has no copy if it was a removal. */
    private record Written(@Nullable Copy copy, long revision) {}

    private final AsyncRegistryClient registry;
    private final Predicate<KubeName> isIncomplete;
    private final Map<InstanceKey, Written> aheadOfWatch = new HashMap<>();
    private Map<String, WatchedInstances> watched = Map.of();

    /** The Kubernetes namespaces that have been unreadable for too long. Their instances are written as DOWN. */
    private Set<String> outdated = Set.of();

    /** Creates a writer. {@code isIncomplete} matches the Services that have a malformed object. */
    ImportedInstanceWriter(AsyncRegistryClient registry, Predicate<KubeName> isIncomplete) {
        this.registry = registry;
        this.isIncomplete = isIncomplete;
    }

    /** Accepts the latest copies from the watches. After a new snapshot the revisions may belong to another history. */
    void observe(Map<String, WatchedInstances> copies, boolean newSnapshot) {
        watched = copies;
        aheadOfWatch
                .entrySet()
                .removeIf(entry -> newSnapshot
                        || entry.getValue().revision()
                                <= watchedIn(entry.getKey()).revision());
    }

    /** Sets the outdated Kubernetes namespaces, and returns true if they have changed. */
    boolean setOutdated(Set<String> kubeNamespaces) {
        boolean changed = !outdated.equals(kubeNamespaces);
        outdated = kubeNamespaces;
        return changed;
    }

    /** Marks the copies in the outdated namespaces as DOWN, including those whose originals this process has never read. */
    void failOutdated(BiConsumer<InstanceKey, String> rejected) throws IOException {
        Map<InstanceKey, InstanceSpec> failing = new HashMap<>();
        copies().forEach((key, copy) -> {
            if (!isUpToDate(copy, copy.spec())) {
                failing.put(key, copy.spec());
            }
        });
        put(failing, rejected);
    }

    @Override
    public @Nullable Copy copy(InstanceKey key) {
        Written written = aheadOfWatch.get(key);
        return written != null
                ? written.copy()
                : watchedIn(key).find(key).map(Copy::of).orElse(null);
    }

    @Override
    public Map<InstanceKey, Copy> copies() {
        Map<InstanceKey, Copy> copies = new HashMap<>();
        watched.values()
                .forEach(each -> each.instances().forEach((key, instance) -> copies.put(key, Copy.of(instance))));
        aheadOfWatch.forEach((key, written) -> copies.compute(key, (any, older) -> written.copy()));
        return copies;
    }

    @Override
    public String kubeNamespace(InstanceKey key) {
        return ImportedInstanceMapper.kubeNamespace(key);
    }

    @Override
    public boolean isUpToDate(Copy copy, InstanceSpec original) {
        return copy.spec().equals(toCopy(original));
    }

    @Override
    public boolean mayHaveUnreadOriginal(InstanceKey key, Copy copy) {
        Map<String, String> metadata = copy.spec().metadata();
        return isIncomplete.test(new KubeName(
                metadata.getOrDefault(ImportedInstanceMapper.NAMESPACE_KEY, ""),
                metadata.getOrDefault(ImportedInstanceMapper.SERVICE_KEY, "")));
    }

    @Override
    public void put(Map<InstanceKey, InstanceSpec> originals, BiConsumer<InstanceKey, String> rejected)
            throws IOException {
        writeAll(originals, original -> write(toCopy(original)), rejected);
    }

    @Override
    public void remove(Map<InstanceKey, Copy> copies, BiConsumer<InstanceKey, String> rejected) throws IOException {
        writeAll(
                copies,
                copy -> registry.deregister(copy.spec().key(), copy.leaseId())
                        .thenApply(header -> new Written(null, header.revision())),
                rejected);
    }

    private InstanceSpec toCopy(InstanceSpec original) {
        return !outdated.isEmpty() && KubeResource.includes(outdated, kubeNamespace(original.key()))
                ? original.withStatus(ReportedStatus.DOWN)
                : original;
    }

    /** Updates the instance in place if an update can express the change, and otherwise registers it again. */
    private CompletableFuture<Written> write(InstanceSpec spec) {
        Copy copy = copy(spec.key());
        if (copy != null
                && copy.spec()
                        .withStatus(spec.status())
                        .withMetadata(spec.metadata())
                        .withWeight(spec.weight())
                        .equals(spec)) {
            InstanceUpdate update = InstanceUpdate.of(spec.key(), copy.leaseId())
                    .withStatus(spec.status())
                    .withMetadata(spec.metadata())
                    .withWeight(spec.weight());
            return registry.update(update)
                    .thenApply(response -> new Written(new Copy(spec, copy.leaseId()), response.modifiedRevision()));
        }
        return copy == null
                ? register(spec, RegisterCondition.ifAbsent()).exceptionallyCompose(failure -> reclaim(spec, failure))
                : register(spec, RegisterCondition.previousLease(copy.leaseId()));
    }

    /**
     * Replaces an imported instance whose metadata a client has overwritten. It has lost the mark by which the watch selects it, and has no
     * TTL, so it would outlive its pod.
     */
    private CompletableFuture<Written> reclaim(InstanceSpec spec, Throwable failure) {
        if (!(failure.getCause() instanceof InstanceExistsException)) {
            return CompletableFuture.failedFuture(failure);
        }
        return registry.getInstance(spec.key(), ReadOptions.linearizable()).thenCompose(response -> {
            InstanceSpec found = response.instance().declaredSpec();
            return !found.metadata().containsKey(KubeBridgeSettings.SOURCE_KEY)
                            && found.endpoints().equals(spec.endpoints())
                            && found.lease().equals(spec.lease())
                    ? register(
                            spec,
                            RegisterCondition.previousLease(response.instance().leaseId()))
                    : CompletableFuture.failedFuture(failure);
        });
    }

    private CompletableFuture<Written> register(InstanceSpec spec, RegisterCondition condition) {
        return registry.register(spec, condition)
                .thenApply(lease -> new Written(new Copy(spec, lease.leaseId()), lease.revision()));
    }

    private <V> void writeAll(
            Map<InstanceKey, V> values,
            Function<V, CompletableFuture<Written>> write,
            BiConsumer<InstanceKey, String> rejected)
            throws IOException {
        Iterator<Map.Entry<InstanceKey, V>> remaining = values.entrySet().iterator();
        while (remaining.hasNext()) {
            Map<InstanceKey, CompletableFuture<Written>> started = new LinkedHashMap<>();
            while (remaining.hasNext() && started.size() < MAX_CONCURRENT_WRITES) {
                Map.Entry<InstanceKey, V> next = remaining.next();
                started.put(next.getKey(), write.apply(next.getValue()));
            }
            awaitAll(started, rejected);
        }
    }

    /** Waits for all writes even if one fails, so that none of them can overtake a later write of the same instance. */
    private void awaitAll(Map<InstanceKey, CompletableFuture<Written>> writes, BiConsumer<InstanceKey, String> rejected)
            throws IOException {
        Throwable unavailable = null;
        for (var write : writes.entrySet()) {
            try {
                aheadOfWatch.put(write.getKey(), write.getValue().get());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            } catch (ExecutionException e) {
                Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                if (cause instanceof UnavailableException
                        || cause instanceof IndeterminateException
                        || cause instanceof UnauthenticatedException) {
                    unavailable = cause;
                } else {
                    rejected.accept(write.getKey(), String.valueOf(cause.getMessage()));
                }
            }
        }
        if (unavailable != null) {
            throw new IOException(unavailable.getMessage(), unavailable);
        }
    }

    private WatchedInstances watchedIn(InstanceKey key) {
        return watched.getOrDefault(key.namespace(), WatchedInstances.NONE);
    }
}
