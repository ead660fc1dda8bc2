package io.serviceregistry.client.internal;

import io.grpc.ClientInterceptor;
import io.serviceregistry.client.CallObserver;
import io.serviceregistry.client.ClientConfig;
import io.serviceregistry.client.ClientStats;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.internal.backup.BackupProgress;
import io.serviceregistry.client.internal.backup.BackupSummary;
import io.serviceregistry.client.internal.call.BackgroundLoop;
import io.serviceregistry.client.internal.call.BlockingCalls;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.call.RpcCounters;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.lease.AutoRenewedRegistration;
import io.serviceregistry.client.internal.lease.LeaseCounters;
import io.serviceregistry.client.internal.lock.CoordinationContext;
import io.serviceregistry.client.internal.lock.SessionKeeper;
import io.serviceregistry.client.internal.model.ClientRequestMapper;
import io.serviceregistry.client.internal.route.ClientCredentials;
import io.serviceregistry.client.internal.route.ClientResources;
import io.serviceregistry.client.internal.route.ClusterConnection;
import io.serviceregistry.client.internal.route.ClusterConnections;
import io.serviceregistry.client.internal.route.HomeRouter;
import io.serviceregistry.client.internal.route.ManualRenewals;
import io.serviceregistry.client.internal.tls.ClientTlsContexts;
import io.serviceregistry.client.internal.view.LiveServiceView;
import io.serviceregistry.client.internal.watch.CountingWatchStreams;
import io.serviceregistry.client.internal.watch.ReconnectingWatch;
import io.serviceregistry.client.internal.watch.WatchListenerAdapter;
import io.serviceregistry.internal.ServiceName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Creates, wires and owns the threads, channels and components of one registry client.
 *
 * <p>Thread-safe. All threads are daemons, so a client that is never closed does not keep the JVM alive.
 */
public final class ClientRuntime implements AutoCloseable {

    private final ClientConfig config;
    private final DefaultNamespace namespace;
    private final ConsumerInterceptor consumer;
    private final ClientEnvironment environment;
    private final ListenerNotifier notifier;
    private final ClientResources shared;
    private final ClusterConnections connections;
    private final HomeRouter router;
    private final Set<ReconnectingWatch> watches = ConcurrentHashMap.newKeySet();
    private final Set<LiveServiceView> views = ConcurrentHashMap.newKeySet();
    private final Set<AutoRenewedRegistration> registrations = ConcurrentHashMap.newKeySet();
    private final ManualRenewals renewals;
    private final SessionKeeper sessions;
    private final BackgroundLoop.Group loops;
    private final DeregisterOnExitHook exitHook;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();

    public ClientRuntime(
            ClientConfig config,
            ClientCredentials credentials,
            DefaultNamespace namespace,
            ConsumerInterceptor consumer,
            List<ClientInterceptor> interceptors) {
        this.namespace = namespace;
        this.consumer = consumer;
        this.config = config;
        environment = ClientEnvironment.forClient(config.name());
        notifier = environment.notifier();
        shared = new ClientResources(
                config,
                environment.scheduler(),
                environment.watcher(),
                notifier,
                environment
                        .channelOptions()
                        .andThen(channel -> channel.intercept(consumer).intercept(interceptors)),
                new RpcCounters(),
                new CopyOnWriteArrayList<>(),
                new LeaseCounters(),
                new CountingWatchStreams.Counters(),
                watches::remove);
        connections = new ClusterConnections(shared, credentials);
        router = new HomeRouter(connections, shared, this::refreshHomes);
        renewals = new ManualRenewals(router, registrations);
        sessions = new SessionKeeper(router, shared.scheduler(), environment.unqueued(), config.closeTimeout());
        loops = new BackgroundLoop.Group(environment.unqueued(), ClusterConnection.BACKGROUND_BACKOFF);
        exitHook = new DeregisterOnExitHook(config.name(), registrations, config.closeTimeout(), BlockingCalls::await);
        credentials.reloadable().forEach(this::scheduleTlsReload);
    }

    private void scheduleTlsReload(ClientTlsContexts tls) {
        environment.tlsReloader().schedule(ClientTlsContexts.RELOAD_INTERVAL.toNanos(), () -> {
            scheduleTlsReload(tls);
            if (tls.reload()) {
                connections.onTlsReloaded(tls);
            }
        });
    }

    private void refreshHomes() {
        registrations.forEach(AutoRenewedRegistration::refreshHome);
        watches.forEach(ReconnectingWatch::refreshHome);
        views.forEach(view -> view.watch().refreshHome());
        sessions.refreshHomes();
    }

    /** Returns the RPCs of the cluster that the client was configured with, for calls without a namespace. */
    public RegistryRpcs calls() {
        return connections.first().calls();
    }

    public DefaultNamespace namespace() {
        return namespace;
    }

    public HomeRouter router() {
        return router;
    }

    public ManualRenewals renewals() {
        return renewals;
    }

    public CoordinationContext coordination() {
        return new CoordinationContext(router, sessions, loops, this::requireOpen);
    }

    public ClientConfig config() {
        return config;
    }

    public String clientId() {
        return connections.first().clientId();
    }

    public Optional<String> leader() {
        return connections.first().leader();
    }

    /** Returns the client's cumulative counters and its open registrations, watches and views. */
    public ClientStats stats() {
        LeaseCounters leases = shared.leases();
        return new ClientStats(
                shared.calls().snapshot(),
                leases.leases(),
                OpenHandleCounters.registrations(registrations, leases),
                OpenHandleCounters.watches(watches),
                OpenHandleCounters.views(views),
                shared.streams().snapshot());
    }

    public void addObserver(CallObserver observer) {
        shared.observers().add(observer);
    }

    public void removeObserver(CallObserver observer) {
        shared.observers().remove(observer);
    }

    public void requireOpen() {
        if (closed.get()) {
            throw new IllegalStateException("client " + config.name() + ": closed (expected: open)");
        }
    }

    /** Registers an instance in the background and keeps renewing its lease. */
    public AutoRenewedRegistration keepRegistered(InstanceSpec given, RegistrationOptions options) {
        requireOpen();
        InstanceSpec spec = namespace.resolve(given);
        AutoRenewedRegistration registration = new AutoRenewedRegistration(
                spec, options, router.routeOf(spec.key().namespace(), ClusterConnection::registrations));
        registrations.add(registration);
        CompletableFuture<?> unused = registration.terminated().thenRun(() -> registrations.remove(registration));
        exitHook.observeMainThread();
        if (options.deregisterOnExit()) {
            exitHook.install();
        }
        registration.start();
        if (consumer.adopt(spec.key().service())) {
            watches.forEach(ReconnectingWatch::resendHeaders);
            views.forEach(view -> view.watch().resendHeaders());
        }
        return registration;
    }

    public ReconnectingWatch watch(WatchQuery given, ClusterChoice cluster, WatchListener listener) {
        requireOpen();
        WatchQuery query = given.inNamespace(namespace.resolve(given.namespace()));
        ReconnectingWatch watch = new ReconnectingWatch(
                query,
                cluster,
                new WatchListenerAdapter(listener, notifier),
                router.watchRouteOf(query.namespace(), cluster),
                false);
        watches.add(watch);
        watch.start();
        return watch;
    }

    public LiveServiceView view(ViewQuery given, ClusterChoice cluster) {
        requireOpen();
        if (given.namespace().equals(ServiceName.ALL_NAMESPACES)) {
            throw new IllegalArgumentException(
                    "namespace: * (expected: one namespace for a view; only a watch covers all)");
        }
        ViewQuery query = given.inNamespace(namespace.resolve(given.namespace()));
        var route = router.watchRouteOf(query.namespace(), cluster);
        LiveServiceView view = new LiveServiceView(
                query,
                cluster,
                new LiveServiceView.Environment(
                        shared.watcher(), route, notifier, InstantSource.system(), config.addresses()));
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
        return connections.first().newBackupDownloader().downloadTo(file, ClientRequestMapper.read(read), progress);
    }

    /** Returns the executor that completes the futures given to the application. */
    public Executor completions() {
        return notifier.completions();
    }

    public void onClose(Runnable action) {
        var unused = terminated.thenRun(action);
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
        connections.failCalls();
        environment.stopSchedulers().run();
        connections.close();
        environment.stopNotifier().run();
        terminated.complete(null);
        ClientLog.flush();
    }

    private static void awaitAll(Stream<CompletableFuture<Void>> futures, Duration timeout) {
        BlockingCalls.await(CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new)), timeout);
    }
}
