package io.serviceregistry.node.consumer;

import io.serviceregistry.node.consumer.NodeConsumerReport.Coverage;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Records the clients that read or watch each service on this node. The records are independent of the catalog, and so outlive the
 * instances. Thread-safe. The lock guards adding and removing records. A frequent reader never takes it, even if it has no record.
 *
 * <p>A record is never evicted, so a flood cannot displace a consumer. A consumer that finds its {@link Pool} full is counted in an overflow
 * activity instead, which marks the service's report as incomplete for as long as the consumer would have been listed.
 */
public final class ConsumerTracker {
    /** The time for which a consumer is listed after its last use. */
    public static final Duration RETENTION = Duration.ofNanos(ConsumerActivity.RETENTION_NANOS);

    /** The service name under which the readers of a whole namespace are recorded. */
    public static final String ALL_SERVICES = "";

    /** Covers clients that poll, and is shorter than the delay of the alert, so that a service can be retired together with its callers. */
    private static final long IN_USE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The records may use the heap size divided by this. */
    private static final int HEAP_DIVISOR = 16;

    /** Maximum memory of the records on a large heap. Bounds the duration of a report and of a sweep. */
    private static final long MAX_BYTES = 128 << 20;

    // Estimated heap without the texts, including the map entries.
    private static final int CONSUMER_BYTES = 240 + CallerIndex.ENTRY_BYTES;
    private static final int PERMISSIONS_BYTES = 80;
    private static final int SERVICE_BYTES = 440;
    private static final int STRING_BYTES = 48;

    /** Number of overflow activities for names without a record. Names that share one can only cause a needless warning. */
    private static final int OVERFLOW_BUCKETS = 256;

    /** Separate memory limits, because any client can invent names, and a DNS client can also invent addresses. */
    private enum Pool {
        REGISTERED(10),
        REGISTERED_DNS(4),
        UNKNOWN(1),
        UNKNOWN_DNS(1);

        private final int sixteenths;

        Pool(int sixteenths) {
            this.sixteenths = sixteenths;
        }

        static Pool of(boolean registered, ConsumerProtocol protocol) {
            if (protocol == ConsumerProtocol.DNS) {
                return registered ? REGISTERED_DNS : UNKNOWN_DNS;
            }
            return registered ? REGISTERED : UNKNOWN;
        }
    }

    /** The catalog that served a read. */
    public interface ReadContext {
        /** Returns the caller's permissions. */
        Permissions permissions();

        /** Returns true if the service has instances, or for {@link #ALL_SERVICES} the namespace. */
        boolean isRegistered(ServiceKey service, boolean ignoreCase);
    }

    private static final class ConsumerRecord extends ConsumerActivity {
        final Pool pool;

        /** The permissions at the last read of a whole namespace, which determine the services that the consumer received. */
        volatile Permissions permissions = Permissions.NONE;

        ConsumerRecord(Pool pool, long nowNanos) {
            super(nowNanos);
            this.pool = pool;
        }
    }

    private static final class ServiceRecord {
        final Map<ConsumerId, ConsumerRecord> consumers = new ConcurrentHashMap<>();
        final AtomicLongArray usedBytes = new AtomicLongArray(Pool.values().length);
        final ServiceKey key;
        final Pool pool;
        final ConsumerActivity overflow;

        /** True if the service had instances when one of its consumers was added. */
        volatile boolean registered;

        /** True while the overflow bucket may count a consumer from before this record existed. */
        volatile boolean usesBucket;

        ServiceRecord(ServiceKey key, Pool pool, long nowNanos) {
            this.key = key;
            this.pool = pool;
            this.overflow = new ConsumerActivity(nowNanos);
        }
    }

    private final Map<ServiceKey, ServiceRecord> services = new ConcurrentHashMap<>();
    private final CallerIndex byCaller = new CallerIndex();
    private final AtomicLongArray usedBytes = new AtomicLongArray(Pool.values().length);
    private final ConsumerActivity[] buckets = new ConsumerActivity[2 * OVERFLOW_BUCKETS];
    private final RecentRequests requests;
    private final Clock clock;
    private final long maxBytes;
    private final long startNanos;

    public ConsumerTracker(Clock clock) {
        this(clock, Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR));
    }

    ConsumerTracker(Clock clock, long maxBytes) {
        this.requests = new RecentRequests(clock);
        this.clock = clock;
        this.maxBytes = maxBytes;
        this.startNanos = clock.monotonicNanos();
        Arrays.setAll(buckets, index -> new ConsumerActivity(startNanos));
    }

    /** Returns the counters of all requests, which are reported and swept together with the consumers. */
    public RecentRequests requests() {
        return requests;
    }

    /** Records an authorized read. */
    public void recordRead(ServiceKey service, ConsumerId consumer, ReadContext context) {
        var unused = touch(service, consumer, context);
    }

    /** Records an authorized watch, and returns an idempotent task that records its end. The task does not retain {@code context}. */
    public Runnable recordWatch(List<ServiceKey> watched, ConsumerId consumer, ReadContext context) {
        List<ConsumerActivity> activities = new ArrayList<>(watched.size());
        watched.forEach(service -> activities.add(touch(service, consumer, context)));
        activities.forEach(ConsumerActivity::openWatch);
        if (!consumer.reportedService().isEmpty()) {
            watched.forEach(service -> markRenamed(service, consumer.unnamed()));
        }
        AtomicBoolean open = new AtomicBoolean(true);
        return () -> {
            if (open.getAndSet(false)) {
                long nowNanos = clock.monotonicNanos();
                activities.forEach(activity -> activity.closeWatch(nowNanos));
            }
        };
    }

    /** Returns a range of a service's consumers. Reads all of them, which may take too long for an event loop. */
    public NodeConsumerReport report(String nodeId, ConsumerRange range) {
        if (range.equals(ConsumerRange.REQUESTS)) {
            return requests.report(nodeId);
        }
        long nowNanos = clock.monotonicNanos();
        ServiceKey wanted = range.service();
        NavigableMap<String, ConsumerUsage> rows = new TreeMap<>();
        Set<String> ownAddresses = range.ownAddresses();
        CallCollector incoming = new CallCollector(Set.of());
        boolean overflowed = false;
        for (ServiceKey key :
                Set.copyOf(List.of(wanted, lowerCase(wanted), new ServiceKey(wanted.namespace(), ALL_SERVICES)))) {
            ServiceRecord service = services.get(key);
            overflowed |=
                    (service == null || service.usesBucket) && !bucket(key).isExpired(nowNanos);
            if (service == null) {
                continue;
            }
            overflowed |= !service.overflow.isExpired(nowNanos);
            service.consumers.forEach((id, consumer) -> {
                boolean applies = isNamespace(key)
                        ? consumer.permissions.canDiscover(wanted)
                        : key.equals(wanted) || id.protocol().ignoresCase();
                if (!applies || !consumer.isListed(nowNanos)) {
                    return;
                }
                if (ownAddresses != null && !isNamespace(key) && id.cluster().isEmpty()) {
                    incoming.add(id, id.ipAddress(), wanted, consumer.idleNanos(nowNanos));
                }
                if (range.limit() > 0) {
                    addInRange(
                            rows,
                            range,
                            new ConsumerUsage(
                                    id.caller(),
                                    id.ipAddress(),
                                    id.protocol().label(),
                                    id.cluster(),
                                    id.reportedService(),
                                    isNamespace(key),
                                    consumer.watches(),
                                    TimeUnit.NANOSECONDS.toMillis(consumer.idleNanos(nowNanos)),
                                    List.of(nodeId)));
                }
            });
        }
        NodeConsumerReport report = new NodeConsumerReport(
                nodeId,
                overflowed ? Coverage.OVERFLOWED : Coverage.COMPLETE,
                Math.min(RETENTION.toMillis(), TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos)),
                List.copyOf(rows.values()));
        if (ownAddresses == null) {
            return report;
        }
        CallCollector outgoing = callsFrom(wanted.service(), ownAddresses, nowNanos);
        return report.withCalls(new ServiceCall.Report(
                incoming.calls(), outgoing.calls(), incoming.isTruncated() || outgoing.isTruncated()));
    }

    /**
     * Returns true if a client watches a service by name, or has read it in the last minute. Prometheus and the readers of a whole namespace
     * do not count, because they may never call it.
     */
    public boolean isInUse(ServiceKey wanted) {
        long nowNanos = clock.monotonicNanos();
        for (ServiceKey key : List.of(wanted, lowerCase(wanted))) {
            ServiceRecord service = services.get(key);
            if (service == null) {
                continue;
            }
            if (service.overflow.idleNanos(nowNanos) < IN_USE_NANOS) {
                return true;
            }
            for (Map.Entry<ConsumerId, ConsumerRecord> consumer : service.consumers.entrySet()) {
                ConsumerProtocol protocol = consumer.getKey().protocol();
                if (protocol != ConsumerProtocol.PROMETHEUS
                        && (key.equals(wanted) || protocol.ignoresCase())
                        && consumer.getValue().idleNanos(nowNanos) < IN_USE_NANOS) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Frees the memory of expired records. Must be called every 10 s. Takes the lock for one record at a time. */
    public void sweep() {
        requests.startInterval();
        long nowNanos = clock.monotonicNanos();
        services.forEach((key, service) -> {
            service.consumers.forEach((id, consumer) -> {
                if (consumer.isExpired(nowNanos)) {
                    removeIfExpired(key, service, id, nowNanos);
                }
            });
            if (service.usesBucket && bucket(key).isExpired(nowNanos)) {
                service.usesBucket = false;
            }
            if (service.consumers.isEmpty()) {
                removeIfUnused(key, service, nowNanos);
            }
        });
    }

    long usedBytes() {
        return IntStream.range(0, usedBytes.length()).mapToLong(usedBytes::get).sum();
    }

    private CallCollector callsFrom(String service, Set<String> ownAddresses, long nowNanos) {
        CallCollector calls = new CallCollector(ownAddresses);
        CallerIndex.Visitor collect = (consumer, target, activity) -> {
            if (activity.isListed(nowNanos)) {
                calls.add(consumer, "", target, activity.idleNanos(nowNanos));
            }
        };
        byCaller.visitNamed(service, collect);
        ownAddresses.forEach(address -> byCaller.visitUnnamedAt(address, collect));
        return calls;
    }

    private void markRenamed(ServiceKey key, ConsumerId unnamed) {
        ServiceRecord service = services.get(key);
        ConsumerRecord consumer = service == null ? null : service.consumers.get(unnamed);
        if (consumer != null) {
            consumer.markRenamed(clock.monotonicNanos());
        }
    }

    private ConsumerActivity touch(ServiceKey requested, ConsumerId id, ReadContext context) {
        long nowNanos = clock.monotonicNanos();
        boolean ignoreCase = id.protocol().ignoresCase();
        ServiceKey key = ignoreCase ? lowerCase(requested) : requested;
        ServiceRecord service = services.get(key);
        ConsumerActivity activity = service == null ? null : service.consumers.get(id);
        if (activity == null || !activity.tryTouch(nowNanos)) {
            boolean registered = (service != null && service.registered) || context.isRegistered(requested, ignoreCase);
            activity = activity == null ? overflowIfFull(key, service, id, Pool.of(registered, id.protocol())) : null;
            if (activity == null || !activity.tryTouch(nowNanos)) {
                synchronized (this) {
                    activity = findOrAdd(key, id, registered, nowNanos);
                    activity.touch(nowNanos);
                }
            }
        }
        if (isNamespace(key)
                && activity instanceof ConsumerRecord consumer
                && !consumer.permissions.equals(context.permissions())) {
            consumer.permissions = context.permissions();
        }
        return activity;
    }

    /** Returns the consumer's record, or an overflow activity if there is no memory for it. The caller must hold the lock. */
    private ConsumerActivity findOrAdd(ServiceKey key, ConsumerId id, boolean registered, long nowNanos) {
        Pool pool = Pool.of(registered, id.protocol());
        ServiceRecord service = services.get(key);
        ConsumerActivity existing = service == null ? null : service.consumers.get(id);
        existing = existing == null ? overflowIfFull(key, service, id, pool) : existing;
        if (existing != null) {
            return existing;
        }
        if (service == null) {
            service = new ServiceRecord(key, pool, nowNanos);
            service.usesBucket = !bucket(key).isExpired(nowNanos);
            services.put(key, service);
            usedBytes.addAndGet(pool.ordinal(), bytes(key));
        }
        if (registered) {
            service.registered = true;
        }
        ConsumerRecord consumer = new ConsumerRecord(pool, nowNanos);
        service.consumers.put(id, consumer);
        byCaller.add(id, service.key, consumer);
        service.usedBytes.addAndGet(pool.ordinal(), bytes(key, id));
        usedBytes.addAndGet(pool.ordinal(), bytes(key, id));
        return consumer;
    }

    /** Returns the overflow activity that counts a new consumer, or null if there is memory for its record. */
    private @Nullable ConsumerActivity overflowIfFull(
            ServiceKey key, @Nullable ServiceRecord service, ConsumerId id, Pool pool) {
        long poolBytes = maxBytes / 16 * pool.sixteenths;
        long freeBytes = poolBytes - usedBytes.get(pool.ordinal());
        if (service == null) {
            return bytes(key) + bytes(key, id) > freeBytes ? bucket(key) : null;
        }
        // One service may use half of a pool, so that a flood of its name leaves memory for the others.
        long freeShareBytes = poolBytes / 2 - service.usedBytes.get(pool.ordinal());
        return bytes(key, id) > Math.min(freeBytes, freeShareBytes) ? service.overflow : null;
    }

    private synchronized void removeIfExpired(ServiceKey key, ServiceRecord service, ConsumerId id, long nowNanos) {
        ConsumerRecord consumer = service.consumers.get(id);
        if (consumer != null && consumer.isExpired(nowNanos)) {
            service.consumers.remove(id);
            byCaller.remove(id, key);
            service.usedBytes.addAndGet(consumer.pool.ordinal(), -bytes(key, id));
            usedBytes.addAndGet(consumer.pool.ordinal(), -bytes(key, id));
        }
    }

    private synchronized void removeIfUnused(ServiceKey key, ServiceRecord service, long nowNanos) {
        if (service.consumers.isEmpty() && service.overflow.isExpired(nowNanos) && services.remove(key, service)) {
            usedBytes.addAndGet(service.pool.ordinal(), -bytes(key));
        }
    }

    /** Returns the overflow bucket of a name. Namespaces have their own, so that a flood of service names does not mark every report. */
    private ConsumerActivity bucket(ServiceKey key) {
        return buckets[Math.floorMod(key.hashCode(), OVERFLOW_BUCKETS) + (isNamespace(key) ? OVERFLOW_BUCKETS : 0)];
    }

    private static void addInRange(NavigableMap<String, ConsumerUsage> rows, ConsumerRange range, ConsumerUsage row) {
        String sortKey = row.sortKey();
        if (sortKey.compareTo(range.after()) > 0) {
            rows.merge(sortKey, row, ConsumerUsage::plus);
            if (rows.size() > range.limit()) {
                rows.pollLastEntry();
            }
        }
    }

    private static boolean isNamespace(ServiceKey key) {
        return key.service().equals(ALL_SERVICES);
    }

    private static ServiceKey lowerCase(ServiceKey key) {
        String name = key.service().toLowerCase(Locale.ROOT);
        return name.equals(key.service()) ? key : new ServiceKey(key.namespace(), name);
    }

    private static long bytes(ServiceKey key) {
        return SERVICE_BYTES + 2L * (key.namespace().length() + key.service().length());
    }

    private static long bytes(ServiceKey key, ConsumerId id) {
        return CONSUMER_BYTES
                + (isNamespace(key) ? PERMISSIONS_BYTES : 0L)
                + id.textLength()
                + (id.reportedService().isEmpty() ? 0 : STRING_BYTES);
    }
}
