package io.serviceregistry.node.boot.threads;

import io.serviceregistry.internal.PoolSizes;
import io.serviceregistry.node.config.cluster.ReplicasConfig;
import io.serviceregistry.node.engine.EngineThreads;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.net.listener.GrpcTransport;
import io.serviceregistry.node.protocol.ui.UiDataRoutes;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The executors of a node, apart from those of its libraries. All threads are daemons, so they never keep the process alive.
 *
 * @param timer runs timeouts and periodic checks; for short tasks only
 * @param renewal flushes batches of lease renewals
 * @param completions builds responses from the results of reads and writes
 * @param rpc starts client calls
 * @param rpcRenewals starts gRPC lease renewal calls
 * @param watchMarks maintains the watch subscriptions; a single thread
 * @param watchFanout sends events to watches
 * @param checks decides which health checks this node runs and which results it reports
 * @param snapshot writes one snapshot at a time
 * @param disk runs tasks that may block while the disk is stalled
 * @param raftRequests makes Ratis calls that take its lock and may block on the disk; rejects tasks if its queue is full
 * @param scrapes builds the targets of Prometheus and other results that grow with the catalog; rejects tasks if its queue is full
 * @param metrics renders {@code /metrics}, and nothing else; rejects tasks if its queue is full
 * @param compression compresses large HTTP responses; the response memory bounds its queue
 * @param bodies parses large HTTP request bodies; the request memory bounds its queue
 * @param searches scans the catalog for the web UI, one query at a time; rejects tasks if its queue is full
 * @param scans computes previews, explanations and histories, which may read the whole catalog
 * @param backups streams up to two backups, each as fast as its client reads; rejects a third
 * @param feeds sends the log to replicas, with one thread for each; rejects tasks beyond their limit
 * @param scheduledBackups writes to {@code backup.dir}, which may hang; its thread starts only if backups are enabled
 * @param certificates reloads the TLS and operator files, whose volume may hang
 * @param issuer fetches the signing keys of the JWT issuers, with one thread for each
 * @param audit writes the audit log
 * @param xds serves all xDS streams; its thread starts only if {@code xds.enabled} is set
 * @param links imports remote clusters into their mirrors; its thread starts only if there are remotes
 * @param mirrorFiles loads and saves the mirrors, and may block; its thread starts only if there are remotes
 * @param watchdog monitors the Raft member and its identity, and runs nothing else, so that no other task can delay it
 */
public record NodeThreads(
        ScheduledThreadPoolExecutor timer,
        ScheduledThreadPoolExecutor renewal,
        ThreadPoolExecutor completions,
        ExecutorService rpc,
        ExecutorService rpcRenewals,
        ExecutorService watchMarks,
        ExecutorService watchFanout,
        ExecutorService checks,
        ExecutorService snapshot,
        ExecutorService disk,
        ExecutorService raftRequests,
        ExecutorService scrapes,
        ExecutorService metrics,
        ExecutorService compression,
        ExecutorService bodies,
        ExecutorService searches,
        ExecutorService scans,
        ExecutorService backups,
        ExecutorService feeds,
        ScheduledThreadPoolExecutor scheduledBackups,
        ScheduledThreadPoolExecutor certificates,
        ScheduledThreadPoolExecutor issuer,
        ScheduledThreadPoolExecutor audit,
        ScheduledThreadPoolExecutor xds,
        ScheduledThreadPoolExecutor links,
        ScheduledThreadPoolExecutor mirrorFiles,
        ScheduledThreadPoolExecutor watchdog) {
    /** Maximum number of queued scrapes. Exceeds the scrapers of any cluster, and keeps a scrape from waiting until the next one is due. */
    public static final int MAX_WAITING_SCRAPES = 16;

    /** Maximum number of queued Ratis calls. The node itself needs about five; the rest is for repeated operator requests. */
    private static final int MAX_WAITING_REQUESTS = 64;

    /** Maximum number of concurrent backups. Two, so that one stalled backup does not block the next. */
    private static final int MAX_BACKUPS = 2;

    private static final int THREADS = PoolSizes.perProcessor(1);

    /** Creates the executors without starting their threads. An exception from a scheduled task is reported as a fatal error. */
    public static NodeThreads create(String nodeId, FaultHandler faults) {
        ScheduledThreadPoolExecutor timer = scheduler(nodeId + "-timer", faults);
        timer.setRemoveOnCancelPolicy(true); // every call sets a timeout, and nearly all are cancelled
        return new NodeThreads(
                timer,
                scheduler(nodeId + "-renewal", faults),
                pool(named(nodeId + "-completion")),
                pool(named(nodeId + "-rpc")),
                pool(named(nodeId + "-rpc-renewals")),
                Executors.newSingleThreadExecutor(named(nodeId + "-watch-marks")),
                pool(named(nodeId + "-watch-fanout")),
                checks(named(nodeId + "-checks")),
                Executors.newSingleThreadExecutor(named(nodeId + "-snapshot")),
                Executors.newSingleThreadExecutor(named(nodeId + "-disk")),
                singleThread(named(nodeId + "-requests"), MAX_WAITING_REQUESTS),
                singleThread(named(nodeId + "-pages"), MAX_WAITING_SCRAPES),
                singleThread(named(nodeId + "-metrics"), MAX_WAITING_SCRAPES),
                Executors.newSingleThreadExecutor(named(nodeId + "-compression")),
                Executors.newSingleThreadExecutor(named(nodeId + "-bodies")),
                singleThread(named(nodeId + "-search"), UiDataRoutes.MAX_WAITING_SCANS),
                pool(named(nodeId + "-scan")),
                onDemand(named(nodeId + "-backup"), MAX_BACKUPS),
                onDemand(named(nodeId + "-feed"), 2 * ReplicasConfig.MAX_REPLICAS),
                scheduler(nodeId + "-scheduled-backup", faults),
                scheduler(nodeId + "-certificates", faults),
                scheduler(nodeId + "-issuer", faults),
                scheduler(nodeId + "-audit", faults),
                scheduler(nodeId + "-xds", faults),
                scheduler(nodeId + "-links", faults),
                scheduler(nodeId + "-mirror-files", faults),
                scheduler(nodeId + "-watchdog", faults));
    }

    private static ScheduledThreadPoolExecutor scheduler(String name, FaultHandler faults) {
        return new FailFastScheduler(name, named(name), faults);
    }

    private static ThreadPoolExecutor pool(ThreadFactory factory) {
        // The number of calls in flight bounds the queue.
        return new ThreadPoolExecutor(THREADS, THREADS, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    }

    private static ExecutorService singleThread(ThreadFactory factory, int maxWaiting) {
        return new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(maxWaiting), factory);
    }

    private static ExecutorService checks(ThreadFactory factory) {
        // The number of probes in flight bounds the queue. Results that arrive after shutdown are discarded.
        return new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                factory,
                new ThreadPoolExecutor.DiscardPolicy());
    }

    private static ExecutorService onDemand(ThreadFactory factory, int maxThreads) {
        return new ThreadPoolExecutor(0, maxThreads, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    public static ThreadFactory named(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, name + '-' + count.getAndIncrement());
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Returns an executor that runs each task on a new thread, for one-time work. */
    public static Executor threadPerTask(String name) {
        return task -> named(name).newThread(task).start();
    }

    /** Returns the pools through which ordinary client calls pass. */
    public List<Executor> forClientCalls() {
        return List.of(rpc, rpcRenewals, renewal, completions, watchMarks, watchFanout);
    }

    public EngineThreads forEngine() {
        return new EngineThreads(timer, completions, GrpcTransport::currentLoop, watchMarks, watchFanout);
    }

    public void shutdownNow() {
        watchdog.shutdownNow();
        timer.shutdownNow();
        renewal.shutdownNow();
        completions.shutdownNow();
        rpc.shutdownNow();
        rpcRenewals.shutdownNow();
        watchMarks.shutdownNow();
        watchFanout.shutdownNow();
        checks.shutdownNow();
        snapshot.shutdownNow();
        disk.shutdownNow();
        raftRequests.shutdownNow();
        scrapes.shutdownNow();
        metrics.shutdownNow();
        compression.shutdownNow();
        bodies.shutdownNow();
        searches.shutdownNow();
        scans.shutdownNow();
        feeds.shutdownNow();
        backups.shutdownNow();
        scheduledBackups.shutdownNow();
        certificates.shutdownNow();
        issuer.shutdownNow();
        audit.shutdownNow();
        xds.shutdownNow();
        links.shutdownNow();
        mirrorFiles.shutdownNow();
    }
}
