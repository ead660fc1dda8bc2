package io.serviceregistry.node.jvm;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import javax.management.NotificationEmitter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps G1's heap proportional to the live data, by setting the {@link HeapFreeRatios} after each collection. It never limits the heap: G1
 * still grows it up to its maximum whenever an allocation needs that. Runs on the JVM's notification thread.
 */
public final class HeapSizer {
    /** The system property that the launcher sets, unless the user has chosen another collector or other ratios. */
    public static final String PROPERTY = "registry.heap-sizer";

    private static final Logger LOG = LoggerFactory.getLogger(HeapSizer.class);

    /** The launcher's largest young generation. Without its flag, {@code MaxNewSize} is most of the maximum heap. */
    private static final long MAX_YOUNG_BYTES = 128 << 20;

    /** The launcher's {@code InitiatingHeapOccupancyPercent}. */
    private static final double MARKING_OCCUPANCY = 0.7;

    /** More young collections than one marking cycle takes. */
    private static final int MAX_MARKING_COLLECTIONS = 40;

    private final HotSpotDiagnosticMXBean flags = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final long youngBytes = Math.min(
            MAX_YOUNG_BYTES, Long.parseLong(flags.getVMOption("MaxNewSize").getValue()));
    private final MemoryPoolMXBean oldGeneration;
    private HeapFreeRatios current = HeapFreeRatios.INITIAL;
    private long lastCollected;
    private long retained;
    private int markingCollections;

    private HeapSizer(MemoryPoolMXBean oldGeneration) {
        this.oldGeneration = oldGeneration;
    }

    /** Sizes the heap from now on, if this JVM uses G1 and supports it. */
    public static void start() {
        try {
            ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().equals("G1 Old Gen"))
                    .forEach(pool -> new HeapSizer(pool).listen());
        } catch (IllegalArgumentException | NoClassDefFoundError e) {
            LOG.warn(
                    "The heap may grow to its maximum, because this JVM cannot change its free ratios: {}",
                    e.toString());
        }
    }

    private void listen() {
        apply(current);
        for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener((notification, context) -> onCollection(), null, null);
            }
        }
    }

    private void onCollection() {
        // The first value can be older than the last marking, which frees empty regions too.
        long collected = oldGeneration.getCollectionUsage().getUsed();
        long used = oldGeneration.getUsage().getUsed();
        boolean marking = used > MARKING_OCCUPANCY * Runtime.getRuntime().totalMemory();
        markingCollections = marking && collected == lastCollected ? markingCollections + 1 : 0;
        if (collected != lastCollected) {
            lastCollected = collected;
            retained = collected;
        }
        // If the data only grows, no mixed collection follows the marking.
        retained = markingCollections > MAX_MARKING_COLLECTIONS ? used : Math.min(retained, used);
        if (retained > 0) {
            HeapFreeRatios next =
                    HeapFreeRatios.towardsTarget(Runtime.getRuntime().totalMemory(), retained, youngBytes);
            if (!next.equals(current)) {
                apply(next);
            }
        }
    }

    private void apply(HeapFreeRatios next) {
        // The JVM rejects a minimum above the maximum, even between two changes.
        flags.setVMOption("MinHeapFreeRatio", Integer.toString(Math.min(current.min(), next.min())));
        flags.setVMOption("MaxHeapFreeRatio", Integer.toString(next.max()));
        flags.setVMOption("MinHeapFreeRatio", Integer.toString(next.min()));
        current = next;
    }
}
