package io.serviceregistry.node.boot;

import io.serviceregistry.node.door.GrpcPort;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.replica.ReplicaThreads;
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
 * The threads of a node beside those of its libraries. All daemons: the process ends when the node says so.
 *
 * @param timer deadlines and periodic looks; runs short tasks only
 * @param renewal the tick of the renewals
 * @param completions where answers are made out of results
 * @param rpc where calls of clients begin
 * @param rpcRenewals where their renewals by gRPC begin
 * @param watchMarks keeps the watches in order; one thread
 * @param watchFanout sends them what they wait for
 * @param checks decides which checks this node runs, and what it reports of them
 * @param snapshot writes one snapshot at a time
 * @param disk does what may block for as long as the disk does
 * @param requests asks Ratis for what it does under its lock, and waits for that as long as the disk does; refuses what it has
 *     no room for
 * @param pages makes what scrapers ask for, one page at a time; refuses what it has no room for
 * @param backups each writes one backup, for as long as its caller reads; refuses a third
 * @param scheduledBackups writes to {@code backup.dir}, which may hang; its thread starts only if that is set
 * @param certificates reads the files of TLS and of operators, which may lie on a volume that hangs
 * @param issuer fetches the keys of the issuer of JWTs
 * @param audit writes the audit log
 * @param watchdog looks after the Raft member; nothing else, so that nothing else can hold it up
 */
record NodeThreads(
        ScheduledThreadPoolExecutor timer,
        ScheduledThreadPoolExecutor renewal,
        ExecutorService completions,
        ExecutorService rpc,
        ExecutorService rpcRenewals,
        ExecutorService watchMarks,
        ExecutorService watchFanout,
        ExecutorService checks,
        ExecutorService snapshot,
        ExecutorService disk,
        ExecutorService requests,
        ExecutorService pages,
        ExecutorService backups,
        ScheduledThreadPoolExecutor scheduledBackups,
        ScheduledThreadPoolExecutor certificates,
        ScheduledThreadPoolExecutor issuer,
        ScheduledThreadPoolExecutor audit,
        ScheduledThreadPoolExecutor watchdog) {
    /** More scrapers than any cluster needs; each gets its answer before its next scrape, or none. */
    private static final int MAX_WAITING_PAGES = 16;

    /** The node itself has some five; the rest are operators' who ask again and again. */
    private static final int MAX_WAITING_REQUESTS = 64;

    /** One that hangs must not keep the operator from another. */
    private static final int MAX_BACKUPS = 2;

    private static final int THREADS = Math.max(2, Runtime.getRuntime().availableProcessors());

    /** Starts none yet; what fails unseen on a scheduled one is a fault. */
    static NodeThreads create(String nodeId, FaultHandler faults) {
        ScheduledThreadPoolExecutor timer = scheduler(nodeId + "-timer", faults);
        timer.setRemoveOnCancelPolicy(true); // a deadline is set for each call, and nearly all are cancelled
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
                one(named(nodeId + "-requests"), MAX_WAITING_REQUESTS),
                one(named(nodeId + "-pages"), MAX_WAITING_PAGES),
                backups(named(nodeId + "-backup")),
                scheduler(nodeId + "-scheduled-backup", faults),
                scheduler(nodeId + "-certificates", faults),
                scheduler(nodeId + "-issuer", faults),
                scheduler(nodeId + "-audit", faults),
                scheduler(nodeId + "-watchdog", faults));
    }

    private static ScheduledThreadPoolExecutor scheduler(String name, FaultHandler faults) {
        return new GuardedScheduler(name, named(name), faults);
    }

    private static ExecutorService pool(ThreadFactory factory) {
        // The queue is bounded by the calls under way.
        return new ThreadPoolExecutor(THREADS, THREADS, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    }

    private static ExecutorService one(ThreadFactory factory, int maxWaiting) {
        return new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(maxWaiting), factory);
    }

    private static ExecutorService checks(ThreadFactory factory) {
        // The queue is bounded by the probes under way, some of which end after the node.
        return new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                factory,
                new ThreadPoolExecutor.DiscardPolicy());
    }

    private static ExecutorService backups(ThreadFactory factory) {
        return new ThreadPoolExecutor(0, MAX_BACKUPS, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    static ThreadFactory named(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, name + '-' + count.getAndIncrement());
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Runs each task on a new thread, for work that happens once. */
    static Executor once(String name) {
        return task -> named(name).newThread(task).start();
    }

    ReplicaThreads ofReplica() {
        return new ReplicaThreads(timer, completions, GrpcPort::currentLoop, watchMarks, watchFanout);
    }

    void shutdownNow() {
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
        requests.shutdownNow();
        pages.shutdownNow();
        backups.shutdownNow();
        scheduledBackups.shutdownNow();
        certificates.shutdownNow();
        issuer.shutdownNow();
        audit.shutdownNow();
    }
}
