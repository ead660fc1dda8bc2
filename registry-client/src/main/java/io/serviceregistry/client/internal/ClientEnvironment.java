package io.serviceregistry.client.internal;

import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.client.internal.concurrent.CappedExecutor;
import io.serviceregistry.client.internal.concurrent.DaemonScheduler;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.internal.PoolSizes;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The threads and socket options of a client. Each client creates its own, except in the fleet benchmark, which runs thousands of clients
 * on a few threads.
 *
 * @param scheduler runs renewals, retries and member discovery
 * @param watcher runs watches and views, so that a large snapshot does not delay renewals
 * @param tlsReloader reads the TLS files, so that a hung disk delays nothing else
 * @param unqueued runs each task at once: the listeners of a lost lock, and the loops of key watches and elections
 * @param channelOptions applied to each channel after the client's own options
 * @param stopSchedulers called before the client closes its connections
 * @param stopNotifier called after the client has closed its connections
 */
public record ClientEnvironment(
        SerialScheduler scheduler,
        SerialScheduler watcher,
        SerialScheduler tlsReloader,
        ListenerNotifier notifier,
        Executor unqueued,
        Consumer<NettyChannelBuilder> channelOptions,
        Runnable stopSchedulers,
        Runnable stopNotifier) {

    /** Callback threads for each thread of an ordinary pool. Applications also do short I/O in their callbacks. */
    private static final int CALLBACK_FACTOR = 4;

    /** Passes an environment through the client's builder, whose public API must not mention internal types. */
    private static final ThreadLocal<ClientEnvironment> PROVIDED = new ThreadLocal<>();

    /** Calls {@code builder}. The client that it builds on the calling thread uses this environment. */
    public <T> T provideTo(Supplier<T> builder) {
        PROVIDED.set(this);
        try {
            return builder.get();
        } finally {
            PROVIDED.remove();
        }
    }

    static ClientEnvironment forClient(String name) {
        ClientEnvironment provided = PROVIDED.get();
        return provided == null ? create(name) : provided;
    }

    /** Creates the daemon threads of one client. Each starts with its first task. */
    private static ClientEnvironment create(String name) {
        ExecutorService threads = Executors.newCachedThreadPool(daemons(name + "-callback-"));
        ExecutorService listeners = Executors.newSingleThreadExecutor(daemons(name + "-listener-"));
        DaemonScheduler scheduler = new DaemonScheduler(name + "-keeper");
        DaemonScheduler watcher = new DaemonScheduler(name + "-watcher");
        DaemonScheduler tlsReloader = new DaemonScheduler(name + "-roots");
        var callbacks = new CappedExecutor(threads, CALLBACK_FACTOR * PoolSizes.maxThreads(), scheduler);
        // Renewal and watch streams must not wait for the application's callbacks.
        var streams = new CappedExecutor(threads, PoolSizes.maxThreads(), scheduler);
        return new ClientEnvironment(
                scheduler,
                watcher,
                tlsReloader,
                new ListenerNotifier(listeners, callbacks),
                threads,
                channel -> channel.executor(streams),
                () -> {
                    tlsReloader.close();
                    watcher.close();
                    scheduler.close();
                },
                () -> {
                    callbacks.removeLimit();
                    streams.removeLimit();
                    listeners.shutdown();
                    threads.shutdown();
                });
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
