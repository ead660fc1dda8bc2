package io.serviceregistry.node.raft;

import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a writer and a reader on each node, and checks that no linearizable read misses a write that any node acknowledged before the read
 * started.
 *
 * <p>Each writer increments a counter in its own instance. After a write with an indeterminate outcome it switches to a new instance, so
 * that a delayed write is not mistaken for a lost one.
 */
final class LinearizableReadChecker implements AutoCloseable {
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    private final TestVoterGroup group;
    private final ConcurrentMap<String, Integer> acknowledged = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, AtomicLong> reads = new ConcurrentHashMap<>();
    private final AtomicLong writes = new AtomicLong();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    /** Starts the traffic on the given nodes. A node is skipped while it is not running. */
    LinearizableReadChecker(TestVoterGroup group, List<String> nodeIds) {
        this.group = group;
        for (String nodeId : nodeIds) {
            AtomicLong completed = new AtomicLong();
            reads.put(nodeId, completed);
            startThread(nodeId + "-writer", () -> writeOn(nodeId));
            startThread(nodeId + "-reader", () -> readOn(nodeId, completed));
        }
    }

    private void startThread(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        threads.add(thread);
    }

    /** Returns the number of reads that a node has completed. */
    long reads(String nodeId) {
        return reads.getOrDefault(nodeId, new AtomicLong()).get();
    }

    /** Returns the number of acknowledged writes. */
    long writes() {
        return writes.get();
    }

    /** Returns descriptions of the stale reads found so far. */
    List<String> violations() {
        return List.copyOf(violations);
    }

    private void writeOn(String nodeId) {
        int count = 0;
        int instance = 0;
        while (!stopped) {
            String path = "counters/" + nodeId + '-' + instance;
            TestVoter node = group.find(nodeId);
            if (node != null && write(node, path, ++count)) {
                acknowledged.put(path, count);
                writes.incrementAndGet();
            } else {
                instance++;
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
        }
    }

    private static boolean write(TestVoter node, String path, int count) {
        try {
            node.write(counter(path, count), WRITE_TIMEOUT).get(10, TimeUnit.SECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    private void readOn(String nodeId, AtomicLong completed) {
        while (!stopped) {
            TestVoter node = group.find(nodeId);
            Map<String, Integer> before = Map.copyOf(acknowledged);
            if (node == null) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
                continue;
            }
            try {
                verify(nodeId, before, node.read(READ_TIMEOUT).get(10, TimeUnit.SECONDS));
                completed.incrementAndGet();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException e) {
                // No quorum. A failed read does not violate linearizability.
            }
        }
    }

    private void verify(String nodeId, Map<String, Integer> before, CatalogView view) {
        before.forEach((path, count) -> {
            int seen = count(view, path);
            if (seen < count) {
                violations.add(nodeId + " read " + path + " = " + seen + " at index "
                        + view.image().logIndex() + " after " + count + " was acknowledged");
            }
        });
    }

    private static int count(CatalogView view, String path) {
        return view.find(Fixtures.key(path))
                .map(found ->
                        Integer.parseInt(found.instance().spec().metadata().getOrDefault("count", "0")))
                .orElse(0);
    }

    private static RegisterInstance counter(String path, int count) {
        InstanceSpec usual = Fixtures.spec(path);
        return Fixtures.register(usual.toBuilder()
                .metadata(Fixtures.metadata("count", Integer.toString(count)))
                .build());
    }

    @Override
    public void close() {
        stopped = true;
        threads.forEach(Thread::interrupt);
    }
}
