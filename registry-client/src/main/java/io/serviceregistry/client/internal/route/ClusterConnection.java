package io.serviceregistry.client.internal.route;

import io.grpc.ConnectivityState;
import io.serviceregistry.client.internal.backup.BackupDownloader;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.CallExecutor;
import io.serviceregistry.client.internal.call.NodeDialer;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.call.RegistryTimeTracker;
import io.serviceregistry.client.internal.call.RequestIdAllocator;
import io.serviceregistry.client.internal.channel.GrpcClusterMemberLister;
import io.serviceregistry.client.internal.channel.GrpcRenewalStreams;
import io.serviceregistry.client.internal.channel.GrpcWatchStreams;
import io.serviceregistry.client.internal.channel.NodeChannelPool;
import io.serviceregistry.client.internal.channel.UnusedChannelCloser;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.client.internal.lease.LeaseRenewer;
import io.serviceregistry.client.internal.lease.RegistrationDependencies;
import io.serviceregistry.client.internal.member.ConnectionReplacer;
import io.serviceregistry.client.internal.member.MemberDiscovery;
import io.serviceregistry.client.internal.member.NodeRebalancer;
import io.serviceregistry.client.internal.tls.ClientTlsContexts;
import io.serviceregistry.client.internal.watch.CountingWatchStreams;
import io.serviceregistry.client.internal.watch.SharedWatchStreams;
import io.serviceregistry.client.internal.watch.WatchDependencies;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client's channels to one cluster, with all state that is meaningless in another: node health, the leader, the registry time, request
 * ids, leases and watch streams. Starts no thread. Thread-safe.
 */
public final class ClusterConnection implements AutoCloseable {

    /** Looks {@link ThreadLocalRandom} up on each use, because it must not be shared between threads. */
    public static final RandomGenerator RANDOM =
            () -> ThreadLocalRandom.current().nextLong();

    /** The backoff of work that is retried indefinitely. */
    public static final Backoff BACKGROUND_BACKOFF = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(5), RANDOM);

    private static final Backoff CALL_BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1), RANDOM);

    private final ClientResources shared;
    private final String name;
    private final ClientCredentials.Selection credentials;
    private final RequestIdAllocator requestIds = new RequestIdAllocator();
    private final NodeChannelPool channels;
    private final NodeSelector selector;
    private final NodeDialer dialer;
    private final CallExecutor caller;
    private final NodeRebalancer rebalancer;
    private final RegistryRpcs calls;
    private final RegistrationDependencies registrations;
    private final WatchDependencies watches;
    private List<String> seeds; // guarded by this
    private @Nullable MemberDiscovery discovery; // guarded by this

    ClusterConnection(
            ClientResources shared, String name, List<String> seeds, ClientCredentials.Selection credentials) {
        this.shared = shared;
        this.name = name;
        this.seeds = seeds;
        this.credentials = credentials;
        SerialScheduler scheduler = shared.scheduler();
        Executor callbacks = shared.notifier().completions();
        channels =
                new NodeChannelPool(seeds, callbacks, credentials.tls(), credentials.token(), shared.channelOptions());
        selector = new NodeSelector(seeds, new Random(), name);
        dialer = new NodeDialer(
                selector, channels::connect, scheduler, RANDOM, shared.config().attemptTimeout());
        RegistryTimeTracker registryTime = new RegistryTimeTracker();
        caller = new CallExecutor(
                channels,
                dialer,
                selector,
                scheduler,
                callbacks,
                CALL_BACKOFF,
                registryTime,
                shared.calls(),
                shared.observers());
        calls = new RegistryRpcs(
                caller,
                requestIds,
                shared.config().callDeadline(),
                shared.config().attemptTimeout());
        GrpcWatchStreams grpcWatches = new GrpcWatchStreams(channels, shared.watcher());
        var streams =
                new GrpcRenewalStreams(channels, dialer, scheduler, grpcWatches::bookmarkGroup, (node, response) -> {
                    selector.observeHeader(node, response.getHeader());
                    selector.observeMembersVersion(response.getMembersVersion());
                    selector.markHealthy(node);
                    selector.prefer(node);
                    registryTime.observe(response.getHeader(), true, scheduler.nowNanos());
                    if (response.hasBookmarks()) {
                        grpcWatches.onBookmarks(response.getBookmarks());
                    }
                });
        InstantSource wallClock = InstantSource.system();
        LeaseRenewer renewer =
                new LeaseRenewer(scheduler, streams, selector::ringFromPreferred, RANDOM, shared.leases(), wallClock);
        Runnable renewNow = () -> scheduler.execute(renewer::onConnectionReplaced);
        var replacer = new ConnectionReplacer(
                selector,
                channels,
                (address, timeoutNanos, isBetter) -> channels.replaceIf(address, timeoutNanos, isBetter, renewNow),
                channels::hasConnected,
                scheduler,
                RANDOM);
        selector.setFailureAction(() -> {
            if (channels.size() > 0) { // a refused dial leaves no connection to replace
                replacer.onFailure();
            }
        });
        streams.deliverTo(renewer, replacer::onFailure);
        rebalancer = new NodeRebalancer(selector, channels, scheduler, RANDOM, renewer::moveTo);
        Backoff backoff = BACKGROUND_BACKOFF;

        registrations = new RegistrationDependencies(scheduler, calls, renewer, backoff, wallClock, shared.notifier());
        var watchStreams = new CountingWatchStreams(new SharedWatchStreams(grpcWatches), shared.streams());
        watches = new WatchDependencies(
                shared.watcher(),
                watchStreams,
                selector,
                backoff,
                wallClock,
                shared.onWatchTerminated(),
                channels::credentialChanges,
                calls::probeNode,
                dialer);
        followConnections();
        discoverMembers();
    }

    public RegistryRpcs calls() {
        return calls;
    }

    public RegistrationDependencies registrations() {
        return registrations;
    }

    public WatchDependencies watches() {
        return watches;
    }

    public BackupDownloader newBackupDownloader() {
        return new BackupDownloader(
                channels,
                selector,
                shared.scheduler()::nowNanos,
                shared.config().callDeadline());
    }

    public String clientId() {
        return requestIds.clientId();
    }

    public Optional<String> leader() {
        return selector.leader();
    }

    /** Fails all calls and closes the channels. Waits up to about one second. */
    @Override
    public void close() {
        stopDiscovery();
        rebalancer.stop();
        caller.close();
        channels.close();
    }

    /** Returns the cluster's name, if it is known, and its addresses. */
    @Override
    public synchronized String toString() {
        return name.isEmpty() ? seeds.toString() : name + ' ' + seeds;
    }

    void failCalls() {
        caller.close();
    }

    ClientCredentials.Selection credentials() {
        return credentials;
    }

    boolean usesTls() {
        return credentials.tls() != null;
    }

    boolean hasAnyOf(List<String> addresses) {
        return !Collections.disjoint(selector.ring(), addresses);
    }

    /** Replaces the seed nodes. If the new ones belong to another cluster, leases and watches recover as if this one had been rebuilt. */
    synchronized void updateSeeds(List<String> addresses) {
        if (!Set.copyOf(addresses).equals(Set.copyOf(seeds))) {
            seeds = addresses;
            stopDiscovery();
            selector.reset(addresses);
            discoverMembers();
        }
    }

    void onTlsReloaded(ClientTlsContexts reloaded) {
        if (reloaded.equals(credentials.tls())) {
            channels.certificateChanged();
        }
    }

    private void followConnections() {
        UnusedChannelCloser closer = new UnusedChannelCloser(channels, selector, shared.scheduler());
        channels.setListener((address, state) -> {
            selector.onConnectionState(address, state);
            closer.scheduleIfNeeded();
            if (state == ConnectivityState.READY) {
                dialer.onConnectionReady();
                rebalancer.start();
            }
        });
    }

    private synchronized void discoverMembers() {
        if (shared.config().learnMembers()) {
            var members = new GrpcClusterMemberLister(
                    calls, channels, shared.notifier().completions());
            discovery = new MemberDiscovery(seeds, selector, members, dialer, shared.scheduler(), RANDOM);
            selector.setListener(discovery);
        }
    }

    private synchronized void stopDiscovery() {
        if (discovery != null) {
            discovery.stop();
        }
    }
}
