package io.serviceregistry.spring;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InvalidFieldException;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;

/**
 * Tracks the instances that this application keeps registered, and computes the status that each reports. These are its own instance and
 * any that it adds through Spring Cloud's {@code ServiceRegistry}.
 *
 * <p>The first status that is not UP wins, in this order: draining, a manually set status, readiness, Actuator health.
 *
 * <p>Thread-safe.
 */
final class LocalRegistrations implements DisposableBean {

    private static final Logger LOG = LoggerFactory.getLogger(LocalRegistrations.class);

    /** @param requested the latest description from the application, which the registration adopts asynchronously */
    private record Entry(
            Registration registration, InstanceSpec requested, ReportedStatus manual, ReportedStatus reported) {}

    private final RegistryClient client;
    private final Duration drainTime;
    private final Duration timeout;
    private final Map<InstanceKey, Entry> entries = new LinkedHashMap<>();
    private ReportedStatus readiness = ReportedStatus.STARTING;
    private ReportedStatus health = ReportedStatus.UP;
    private boolean draining;
    private volatile @Nullable String failure;
    private @Nullable InstanceKey own;
    private CompletableFuture<?> acknowledged = CompletableFuture.completedFuture(null);

    /** @param timeout the longest wait for the registry to acknowledge a status; the client keeps trying afterwards */
    LocalRegistrations(RegistryClient client, Duration drainTime, Duration timeout) {
        this.client = client;
        this.drainTime = drainTime;
        this.timeout = timeout;
    }

    /** Starts to register the application's own instance. It is described under the lock, so that {@link #moveOwn} misses no change. */
    synchronized Registration registerOwn(LocalInstanceDescriptor description) {
        InstanceSpec spec = description.spec();
        own = spec.key();
        return register(spec);
    }

    /** Replaces the application's own instance, if it is registered, with its current description, whose id may differ. */
    synchronized Optional<InstanceSpec> moveOwn(LocalInstanceDescriptor description) {
        InstanceKey previous = own;
        if (previous == null || !entries.containsKey(previous)) {
            return Optional.empty();
        }
        InstanceSpec spec = description.spec();
        replace(previous, spec);
        own = spec.key();
        return Optional.of(spec);
    }

    void deregisterOwn() {
        InstanceKey key;
        synchronized (this) {
            key = own;
            own = null;
        }
        if (key != null) {
            deregister(key);
        }
    }

    /** Starts to register an instance. An earlier registration with the same key is updated or replaced without a gap. */
    synchronized Registration register(InstanceSpec spec) {
        return replace(spec.key(), spec);
    }

    private Registration replace(InstanceKey previousKey, InstanceSpec spec) {
        Entry previous = entries.get(previousKey);
        ReportedStatus manual = previous == null ? ReportedStatus.UP : previous.manual();
        if (previous != null && canUpdate(previous, spec)) {
            update(spec);
            return previous.registration();
        }
        if (previous != null && !(previous.registration().state() instanceof RegistrationState.Registered)) {
            previous.registration().close(); // first, or its pending request could replace the new lease
        }
        ReportedStatus status = status(manual);
        // Spring Boot closes the context when the JVM exits, so the client needs no shutdown hook of its own.
        Registration registration =
                client.keepRegistered(spec.withStatus(status), RegistrationOptions.DEFAULT.keptOnExit());
        entries.remove(previousKey);
        entries.put(spec.key(), new Entry(registration, spec, manual, status));
        if (previous != null) {
            var unused = registration
                    .registered()
                    .handle((lease, failure) -> previous.registration().closeAsync());
        }
        return registration;
    }

    /** Changes the weight and metadata of an instance under its current lease. Does nothing if the instance is not registered. */
    synchronized void update(InstanceSpec spec) {
        Entry entry = entries.get(spec.key());
        if (entry == null) {
            return;
        }
        if (spec.weight() != entry.requested().weight()) {
            warnOnFailure(entry.registration().updateWeight(spec.weight()), spec.key());
        }
        if (!spec.metadata().equals(entry.requested().metadata())) {
            warnOnFailure(entry.registration().updateMetadata(spec.metadata()), spec.key());
        }
        entries.put(
                spec.key(), new Entry(entry.registration(), updated(entry, spec), entry.manual(), entry.reported()));
    }

    private static boolean canUpdate(Entry entry, InstanceSpec spec) {
        return !entry.registration().state().isFinal()
                && !(entry.registration().state() instanceof RegistrationState.Fenced)
                && updated(entry, spec).equals(spec);
    }

    private static InstanceSpec updated(Entry entry, InstanceSpec spec) {
        return entry.requested().withWeight(spec.weight()).withMetadata(spec.metadata());
    }

    private static void warnOnFailure(CompletableFuture<?> update, InstanceKey key) {
        var unused = update.whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn("Failed to update {}: {}", key, failure.getMessage());
            }
        });
    }

    void deregister(InstanceKey key) {
        Entry removed;
        synchronized (this) {
            removed = entries.remove(key);
        }
        if (removed == null) {
            return;
        }
        String reason = failure;
        if (reason == null) {
            removed.registration().close();
        } else {
            removed.registration().closeAsCrashed(reason);
        }
    }

    /** Makes later deregistrations report a crash with this reason, or a planned stop if it is null. */
    void setFailure(@Nullable String reason) {
        failure = reason;
    }

    synchronized Optional<Registration> find(InstanceKey key) {
        return Optional.ofNullable(entries.get(key)).map(Entry::registration);
    }

    synchronized List<Registration> all() {
        return entries.values().stream().map(Entry::registration).toList();
    }

    /** Manually sets the status of one instance until it is set to UP again, and waits for the registry's acknowledgement. */
    void setStatus(InstanceKey key, ReportedStatus manual) {
        synchronized (this) {
            Entry entry = entries.get(key);
            if (entry == null) {
                throw new IllegalStateException(key + " is not registered by this application");
            }
            entries.put(key, new Entry(entry.registration(), entry.requested(), manual, entry.reported()));
            report();
        }
        awaitAcknowledged();
    }

    synchronized void setReady(boolean ready) {
        readiness = ready ? ReportedStatus.UP : ReportedStatus.OUT_OF_SERVICE;
        report();
    }

    /** Sets the result of a health check. If it is unchanged, each status other than UP is written again. */
    synchronized void setHealth(ReportedStatus status) {
        boolean repeated = status == health && acknowledged.isDone(); // an outage must not pile up repetitions
        health = status;
        report(repeated);
    }

    /**
     * Waits until the registry has every instance with its current status, or until the timeout.
     *
     * @throws InvalidFieldException if the registry rejects an instance as invalid, so that it can never be registered
     */
    void awaitRegistered() {
        List<Registration> all = all();
        await(CompletableFuture.allOf(
                acknowledged(),
                CompletableFuture.allOf(
                        all.stream().map(Registration::registered).toArray(CompletableFuture[]::new))));
        for (Registration each : all) {
            if (each.state() instanceof RegistrationState.Rejected rejected
                    && rejected.cause() instanceof InvalidFieldException invalid) {
                throw invalid;
            }
        }
    }

    /** Reports DRAINING for all instances, and then waits for the drain time so that callers can see the change. */
    void drain() {
        synchronized (this) {
            draining = true;
            report();
        }
        if (all().stream().anyMatch(each -> each.state() instanceof RegistrationState.Registered)) {
            awaitAcknowledged();
            try {
                Thread.sleep(drainTime.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Clears the DRAINING status when a stopped application context is restarted. */
    synchronized void resume() {
        draining = false;
        report();
    }

    /** Deregisters all instances. */
    @Override
    public void destroy() {
        all().forEach(each -> deregister(each.spec().key()));
    }

    private void report() {
        report(false);
    }

    private void report(boolean repeat) {
        entries.replaceAll((key, entry) -> {
            ReportedStatus status = status(entry.manual());
            if (status != entry.reported() || (repeat && status != ReportedStatus.UP)) {
                CompletableFuture<?> update = entry.registration().updateStatus(status);
                acknowledged = acknowledged.isDone() ? update : CompletableFuture.allOf(acknowledged, update);
            }
            return new Entry(entry.registration(), entry.requested(), entry.manual(), status);
        });
    }

    private ReportedStatus status(ReportedStatus manual) {
        if (draining) {
            return ReportedStatus.DRAINING;
        }
        if (manual != ReportedStatus.UP) {
            return manual;
        }
        return readiness == ReportedStatus.UP ? health : readiness;
    }

    private synchronized CompletableFuture<?> acknowledged() {
        return acknowledged;
    }

    private void awaitAcknowledged() {
        await(acknowledged());
    }

    private void await(Future<?> future) {
        try {
            future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The client logs the cause, and keeps trying if that can help.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
