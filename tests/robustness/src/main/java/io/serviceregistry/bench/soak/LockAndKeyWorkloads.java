package io.serviceregistry.bench.soak;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.kv.KeyValueTransaction;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.testkit.Polling;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;

/** Writes and deletes keys, increments a counter under a contended lock, and holds another lock for the whole run. Thread-safe. */
final class LockAndKeyWorkloads {
    /** At one key per second, each key lives through at least one fault before it is verified and deleted. */
    private static final int RETAINED_KEYS = 300;

    /** The number of deleted keys that a node remembers. The workload alone would take more than two hours to reach it. */
    private static final int MAX_TOMBSTONES = 10_000;

    private static final int KEYS_PER_TRANSACTION = 50;

    private static final String COUNTER = "counter";
    private static final String PREFIX = "config/";

    private final RegistryClient client;
    private final SoakVerdict verdict;
    private final DistributedLock permanentLock;
    private final Deque<String> acknowledgedKeys = new ArrayDeque<>(); // guarded by this
    private final AtomicLong acknowledgedIncrements = new AtomicLong();

    LockAndKeyWorkloads(RegistryCluster cluster, PacedWorkloads workloads, SoakVerdict verdict) {
        this.client = workloads.connect(cluster.client());
        this.verdict = verdict;
        fillTombstones();
        this.permanentLock = client.locks()
                .tryAcquire(LockSpec.of("permanent"), Polling.TIMEOUT)
                .orElseThrow();
        workloads.onClose(permanentLock::close); // before its client, whose closing would count as a loss
        permanentLock.onLoss(() -> verdict.fail("lost lock: " + permanentLock.name() + ", at " + Instant.now()));
        AtomicLong watchedChanges = new AtomicLong();
        client.kv().watch(PREFIX, (written, deleted) -> watchedChanges.incrementAndGet());
        workloads.start("keys", 1, this::rotateKeys);
        workloads.track("key watch", watchedChanges::get);
        for (int i = 1; i <= 2; i++) {
            RegistryClient contender =
                    workloads.connect(cluster.client(i == 1 ? cluster.ids() : cluster.clientFacingIds()));
            workloads.start("lock contender " + i, 4, number -> increment(contender));
        }
    }

    synchronized void verifyAll() {
        acknowledgedKeys.forEach(this::verifyKey);
        readAndVerifyCounter();
        if (client.locks().findHolder(permanentLock.name()).isEmpty()) {
            verdict.fail("expired live lease: the session of the lock " + permanentLock.name());
        }
    }

    /** Fills the nodes' table of deleted keys, whose growth during the run would look like a leak. */
    private void fillTombstones() {
        for (int first = 0; first < MAX_TOMBSTONES; first += KEYS_PER_TRANSACTION) {
            KeyValueTransaction puts = client.kv().transaction();
            KeyValueTransaction deletions = client.kv().transaction();
            for (int i = first; i < first + KEYS_PER_TRANSACTION; i++) {
                puts = puts.put("filler/" + i, "");
                deletions = deletions.delete("filler/" + i);
            }
            puts.commit();
            deletions.commit();
        }
    }

    private synchronized void rotateKeys(int number) {
        String key = PREFIX + number;
        client.kv().put(key, valueOf(key));
        acknowledgedKeys.add(key);
        while (acknowledgedKeys.size() > RETAINED_KEYS) {
            verifyKey(acknowledgedKeys.element());
            client.kv().delete(acknowledgedKeys.remove());
        }
    }

    private void verifyKey(String key) {
        if (client.kv()
                .get(key)
                .filter(stored -> stored.text().equals(valueOf(key)))
                .isEmpty()) {
            verdict.fail("lost write: the key " + key + " does not have its acknowledged value");
        }
    }

    private static String valueOf(String key) {
        return key.repeat(50);
    }

    private void increment(RegistryClient contender) {
        try (DistributedLock lock = contender.locks().acquire(LockSpec.of(COUNTER))) {
            contender
                    .kv()
                    .transaction()
                    .ifHeld(lock)
                    .put(COUNTER, Long.toString(readAndVerifyCounter() + 1))
                    .commit();
            acknowledgedIncrements.incrementAndGet();
        }
    }

    /** Returns the counter. Indeterminate increments can make it higher than the number of acknowledged ones, but never lower. */
    private long readAndVerifyCounter() {
        long acknowledged = acknowledgedIncrements.get();
        long stored =
                client.kv().get(COUNTER).map(key -> Long.valueOf(key.text())).orElse(0L);
        if (stored < acknowledged) {
            verdict.fail(
                    "lost write: the counter is " + stored + " after " + acknowledged + " acknowledged increments");
        }
        return stored;
    }
}
