package io.serviceregistry.node.jvm;

/**
 * Values for the JVM's {@code MinHeapFreeRatio} and {@code MaxHeapFreeRatio}, in percent.
 *
 * <p>G1 applies them when marking ends, before it has freed the garbage. The heap is then about equally full, whatever its size. So under
 * sustained writes, fixed ratios either grow the heap in every cycle, or keep it so small that marking never stops.
 */
record HeapFreeRatios(int min, int max) {
    /** The launcher's values, which apply while the heap is far too small. */
    static final HeapFreeRatios INITIAL = new HeapFreeRatios(35, 50);

    /** The free ratio of a heap at its target size. Marking starts at 70 %, and the heap keeps filling while it runs. */
    private static final int FREE_AT_TARGET = 15;

    /** Reaches the initial ratios at four fifths of the target, before the retained data alone would start marking. */
    private static final int SLOPE = 150;

    /** The wanted ratio of the heap to the data that a cycle retains, which includes what became garbage during that cycle. */
    private static final double HEAP_PER_RETAINED = 1.9;

    /** A small heap needs room for the young generation, and for what is promoted while marking runs. */
    private static final int MIN_FREE_YOUNG_GENERATIONS = 3;

    /** Returns the ratios with which the next cycle moves the heap towards the size that its retained data needs. */
    static HeapFreeRatios towardsTarget(long heapBytes, long retainedBytes, long youngBytes) {
        double target = Math.max(
                HEAP_PER_RETAINED * retainedBytes, (double) (retainedBytes + MIN_FREE_YOUNG_GENERATIONS * youngBytes));
        int free = (int) (FREE_AT_TARGET + SLOPE * (1 - heapBytes / target));
        // The gap keeps a heap near its target from being resized in every cycle.
        return new HeapFreeRatios(
                Math.max(0, Math.min(INITIAL.min, free - 10)), Math.max(10, Math.min(INITIAL.max, free + 5)));
    }
}
