package io.serviceregistry.client.internal;

import io.serviceregistry.client.BackupProgress;
import io.serviceregistry.client.BackupSummary;
import io.serviceregistry.client.CallObserver;
import io.serviceregistry.client.ClientConfig;
import io.serviceregistry.client.ClientStats;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.internal.backup.BackupDownloader;
import io.serviceregistry.client.internal.call.BackgroundLoop;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.CallExecutor;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.call.RegistryTimeTracker;
import io.serviceregistry.client.internal.call.RequestIdAllocator;
import io.serviceregistry.client.internal.channel.BearerToken;
import io.serviceregistry.client.internal.channel.GrpcClusterMemberLister;
import io.serviceregistry.client.internal.channel.GrpcRenewalStreams;
import io.serviceregistry.client.internal.channel.GrpcWatchStreams;
import io.serviceregistry.client.internal.channel.NodeChannelPool;
import io.serviceregistry.client.internal.concurrent.DaemonScheduler;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.lease.AutoRenewedRegistration;
import io.serviceregistry.client.internal.lease.LeaseCounters;
import io.serviceregistry.client.internal.lease.LeaseRenewer;
import io.serviceregistry.client.internal.lease.RegistrationDependencies;
import io.serviceregistry.client.internal.lock.SessionKeeper;
import io.serviceregistry.client.internal.member.MemberDiscovery;
import io.serviceregistry.client.internal.model.ClientRequestMapper;
import io.serviceregistry.client.internal.tls.ClientTlsContexts;
import io.serviceregistry.client.internal.view.LiveServiceView;
import io.serviceregistry.client.internal.watch.CountingWatchStreams;
import io.serviceregistry.client.internal.watch.ReconnectingWatch;
import io.serviceregistry.client.internal.watch.SharedWatchStreams;
import io.serviceregistry.client.internal.watch.WatchDependencies;
import io.serviceregistry.client.internal.watch.WatchListenerAdapter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates, wires and owns the threads, channels and components of one registry client.
 *
 * <p>Thread-safe. All threads are daemons, so a client that is never closed does not keep the JVM alive.
 */
public final class ClientRuntime implements AutoCloseable {

    private static final Backoff.Bounds CALL_BACKOFF = new Backoff.Bounds(Duration.ofMillis(50), Duration.ofSeconds(1));
    private static final Backoff.Bounds REGISTRATION_BACKOFF =
            new Backoff.Bounds(Duration.ofMillis(200), Duration.ofSeconds(5));

    private final ClientConfig config;
    private final RequestIdAllocator requestIds =
            new RequestIdAllocator(UUID.randomUUID().toString());
    private final ExecutorService callbacks;
    private final ExecutorService listeners;
    private final ListenerNotifier notifier;
    private final DaemonScheduler scheduler;
    private final DaemonScheduler tlsReloader;
    private final NodeChannelPool channels;
    private final NodeSelector selector;
    private final CallExecutor caller;
    private final RegistryRpcs calls;
    private final RegistrationDependencies registrationEnvironment;
    private final DaemonScheduler watcher;
    private final CountingWatchStreams watchStreams;
    private final WatchDependencies watchEnvironment;
    private final Set<ReconnectingWatch> watches = ConcurrentHashMap.newKeySet();
    private final LiveServiceView.Environment viewEnvironment;
    private final Set<LiveServiceView> views = ConcurrentHashMap.newKeySet();
    private final Set<AutoRenewedRegistration> registrations = ConcurrentHashMap.newKeySet();
    private final SessionKeeper sessions;
    private final BackgroundLoop.Group loops;
    private final DeregisterOnExitHook exitHook;
    private final AtomicBoolean closed = new AtomicBoolean();

    public ClientRuntime(ClientConfig config, @Nullable BearerToken token) {
        this.config = config;
        // Read the TLS files first, so that a failure leaks no thread.
        ClientTlsContexts tls = config.tls() == null ? null : new ClientTlsContexts(config.tls());
        // ThreadLocalRandom must not be shared between threads, so look it up on each use.
        RandomGenerator random = () -> ThreadLocalRandom.current().nextLong();
        callbacks = Executors.newCachedThreadPool(daemons(config.name() + "-callback-"));
        listeners = Executors.newSingleThreadExecutor(daemons(config.name() + "-listener-"));
        notifier = new ListenerNotifier(listeners, callbacks);
        scheduler = new DaemonScheduler(config.name() + "-keeper");
        channels = new NodeChannelPool(config.addresses(), callbacks, tls, token);
        selector = new NodeSelector(config.addresses(), new Random());
        RegistryTimeTracker registryTime = new RegistryTimeTracker();
        caller = new CallExecutor(
                channels, selector, scheduler, callbacks, new Backoff(CALL_BACKOFF, random), registryTime);
        calls = new RegistryRpcs(caller, requestIds, config.callDeadline(), config.attemptTimeout());
        GrpcRenewalStreams streams = new GrpcRenewalStreams(channels, scheduler, (node, header) -> {
            selector.observeHeader(node, header);
            selector.prefer(node);
            registryTime.observe(header, true, scheduler.nowNanos());
        });
        LeaseRenewer renewer = new LeaseRenewer(scheduler, streams, selector::ring, random);
        streams.deliverTo(renewer);
        Backoff backoff = new Backoff(REGISTRATION_BACKOFF, random);
        InstantSource wallClock = InstantSource.system();
        registrationEnvironment = new RegistrationDependencies(scheduler, calls, renewer, backoff, wallClock, notifier);
        sessions = new SessionKeeper(calls, scheduler, renewer, callbacks, config.closeTimeout());
        loops = new BackgroundLoop.Group(callbacks, new Backoff(REGISTRATION_BACKOFF, random));
        exitHook = new DeregisterOnExitHook(config.name(), registrations, config.closeTimeout(), ClientRuntime::await);
        if (config.learnMembers()) {
            var members = new GrpcClusterMemberLister(calls, channels, callbacks);
            selector.setListener(new MemberDiscovery(config.addresses(), selector, members, scheduler, random));
        }
        // Watches get their own thread, so that a large snapshot does not delay lease renewals.
        watcher = new DaemonScheduler(config.name() + "-watcher");
        watchStreams = new CountingWatchStreams(new SharedWatchStreams(new GrpcWatchStreams(channels, watcher)));
        watchEnvironment = new WatchDependencies(
                watcher, watchStreams, selector, backoff, wallClock, watches::remove, channels::credentialChanges);
        viewEnvironment = new LiveServiceView.Environment(watcher, watchEnvironment, notifier, wallClock);
        // TLS reloads get their own thread too, in case the disk hangs. It starts with its first task.
        tlsReloader = new DaemonScheduler(config.name() + "-roots");
        if (tls != null && tls.mayChange()) {
            scheduleTlsReload(tls);
        }
    }

    private void scheduleTlsReload(ClientTlsContexts tls) {
        tlsReloader.schedule(ClientTlsContexts.RELOAD_INTERVAL.toNanos(), () -> {
            scheduleTlsReload(tls);
            if (tls.reload()) {
                channels.certificateChanged();
            }
        });
    }

    public RegistryRpcs calls() {
        return calls;
    }

    public SessionKeeper sessions() {
        return sessions;
    }

    /** Returns the loops that run elections and the watches of locks and keys. */
    public BackgroundLoop.Group loops() {
        return loops;
    }

    public ClientConfig config() {
        return config;
    }

    public String clientId() {
        return requestIds.clientId();
    }

    public Optional<String> leader() {
        return selector.leader();
    }

    /** Returns the client's cumulative counters and its open registrations, watches and views. */
    public ClientStats stats() {
        LeaseCounters leases = registrationEnvironment.renewer().counts();
        return new ClientStats(
                caller.counts().snapshot(),
                leases.leases(),
                OpenHandleCounters.registrations(registrations, leases),
                OpenHandleCounters.watches(watches),
                OpenHandleCounters.views(views),
                watchStreams.counts());
    }

    public void addObserver(CallObserver observer) {
        caller.addObserver(observer);
    }

    public void removeObserver(CallObserver observer) {
        caller.removeObserver(observer);
    }

    public void requireOpen() {
        if (closed.get()) {
            throw new IllegalStateException("client " + config.name() + ": closed (expected: open)");
        }
    }

    /** Registers an instance in the background and keeps renewing its lease. */
    public AutoRenewedRegistration keepRegistered(InstanceSpec spec, RegistrationOptions options) {
        requireOpen();
        AutoRenewedRegistration registration = new AutoRenewedRegistration(spec, options, registrationEnvironment);
        registrations.add(registration);
        CompletableFuture<?> unused = registration.terminated().thenRun(() -> registrations.remove(registration));
        if (options.deregisterOnExit()) {
            exitHook.install();
        }
        registration.start();
        return registration;
    }

    public ReconnectingWatch watch(WatchQuery query, WatchListener listener) {
        requireOpen();
        ReconnectingWatch watch =
                new ReconnectingWatch(query, new WatchListenerAdapter(listener, notifier), watchEnvironment);
        watches.add(watch);
        watch.start();
        return watch;
    }

    public LiveServiceView view(ViewQuery query) {
        requireOpen();
        LiveServiceView view = new LiveServiceView(query, viewEnvironment);
        views.add(view);
        return view.start();
    }

    /** Closes a view. The future completes once the view is closed and its cache file, if any, is written. */
    public CompletableFuture<Void> closeView(LiveServiceView view) {
        views.remove(view);
        return view.close();
    }

    /** Downloads a backup to a file. Blocks. */
    public BackupSummary backup(Path file, ReadOptions read, BackupProgress progress) throws IOException {
        requireOpen();
        return new BackupDownloader(channels, selector, scheduler::nowNanos, config.callDeadline())
                .downloadTo(file, ClientRequestMapper.read(read), progress);
    }

    /** Returns the executor that completes the futures given to the application. */
    public Executor completions() {
        return callbacks;
    }

    /** Closes registrations and sessions, then calls, then connections. Takes at most the close timeout plus about four seconds. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        Duration timeout = config.closeTimeout();
        // Leaders get time to stop their work before their sessions are closed.
        CompletableFuture<Void> released = loops.stopAll()
                .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .thenCompose(stopped -> sessions.closeAll());
        awaitAll(
                Stream.concat(
                        Stream.of(released), registrations.stream().map(registration -> registration.close(timeout))),
                timeout.plusSeconds(1));
        awaitAll(views.stream().map(LiveServiceView::close), Duration.ofSeconds(1));
        awaitAll(watches.stream().map(ReconnectingWatch::close), Duration.ofSeconds(1));
        exitHook.uninstall();
        caller.close();
        tlsReloader.close();
        watcher.close();
        scheduler.close();
        channels.close();
        listeners.shutdown();
        callbacks.shutdown();
    }

    private static void awaitAll(Stream<CompletableFuture<Void>> futures, Duration timeout) {
        await(CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new)), timeout);
    }

    /** Waits for the future up to the timeout. Returns true if it completed, normally or exceptionally. */
    public static boolean await(CompletableFuture<?> future, Duration timeout) {
        try {
            future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            return future.isDone();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static ThreadFactory daemons(String prefix) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, prefix + count.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }
}
