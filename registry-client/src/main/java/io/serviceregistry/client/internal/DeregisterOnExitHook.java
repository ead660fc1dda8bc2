package io.serviceregistry.client.internal;

import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.lease.AutoRenewedRegistration;
import io.serviceregistry.client.internal.lease.JvmExitCause;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * JVM shutdown hook that deregisters a client's remaining instances on SIGTERM, {@code System.exit} or the exit of the last thread. A JVM
 * that is killed or aborts runs no hooks, and its leases expire instead.
 *
 * <p>The JVM runs all hooks concurrently and exits after the last one, so this hook first gives the application's hooks a grace period. A
 * registration that the application closes is deregistered only once. An instance that it sets to DRAINING in that period is left to the
 * application, which will close it after finishing its requests. All other instances are deregistered before their servers stop, so that no
 * caller is sent to a closed port.
 *
 * <p>The rest of the client stays open, because other hooks may still use it.
 */
final class DeregisterOnExitHook {

    /** Time for the application's shutdown hooks to close or drain an instance on a busy machine. Can delay each JVM exit by as much. */
    static final Duration GRACE_PERIOD = Duration.ofMillis(500);

    private static final ClientLog log = ClientLog.of(DeregisterOnExitHook.class);

    private final String clientName;
    private final Collection<AutoRenewedRegistration> registrations;
    private final Duration closeTimeout;
    private final BiPredicate<CompletableFuture<?>, Duration> await;
    private @Nullable Thread hook;
    private boolean observing;

    /**
     * Creates a hook that is not installed yet.
     *
     * @param registrations the client's live collection of registrations, read at shutdown
     * @param await waits for a future up to a timeout, and returns true if it completed
     */
    DeregisterOnExitHook(
            String clientName,
            Collection<AutoRenewedRegistration> registrations,
            Duration closeTimeout,
            BiPredicate<CompletableFuture<?>, Duration> await) {
        this.clientName = clientName;
        this.registrations = registrations;
        this.closeTimeout = closeTimeout;
        this.await = await;
    }

    /** Starts to observe the main thread, so that a registration that any hook closes can report its exception. Idempotent. */
    synchronized void observeMainThread() {
        if (!observing) {
            observing = true;
            JvmExitCause.startObserving();
        }
    }

    /** Installs the shutdown hook, unless it is already installed. */
    synchronized void install() {
        if (hook == null) {
            hook = new Thread(this::deregisterAll, clientName + "-end");
            try {
                Runtime.getRuntime().addShutdownHook(hook);
            } catch (IllegalStateException e) {
                log.debug("Registered during JVM shutdown: the lease will expire unless the registration is closed");
            }
        }
    }

    synchronized void uninstall() {
        if (observing) {
            observing = false;
            JvmExitCause.stopObserving();
        }
        if (hook != null) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException e) {
                log.debug("Client closed during JVM shutdown"); // the hook still runs, but has nothing to deregister
            }
        }
    }

    /** The body of the shutdown hook. Blocks for at most slightly longer than the close timeout. */
    void deregisterAll() {
        List<AutoRenewedRegistration> open = registrations.stream()
                .filter(each -> each.options().deregisterOnExit())
                .toList();
        if (await.test(all(open, AutoRenewedRegistration::terminated), GRACE_PERIOD)) {
            return;
        }
        List<AutoRenewedRegistration> left =
                open.stream().filter(each -> !each.isDrainedDuringExit()).toList();
        if (!await.test(all(left, each -> each.close(closeTimeout)), closeTimeout.plusSeconds(1))) {
            log.info("Timed out deregistering instances at JVM shutdown; their leases will expire");
        }
        ClientLog.flush();
    }

    private static CompletableFuture<Void> all(
            List<AutoRenewedRegistration> registrations,
            Function<AutoRenewedRegistration, CompletableFuture<Void>> future) {
        return CompletableFuture.allOf(registrations.stream().map(future).toArray(CompletableFuture<?>[]::new));
    }
}
