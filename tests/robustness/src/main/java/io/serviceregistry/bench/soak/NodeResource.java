package io.serviceregistry.bench.soak;

/** A resource of a node that must not keep growing. */
enum NodeResource {
    HEAP("heap MiB", 2),
    DIRECT_MEMORY("direct MiB", 1),
    RESIDENT_MEMORY("resident MiB", 16),
    /** The size of the heap, including its free part. With {@link #CODE}, it explains most changes of the resident memory. */
    COMMITTED_HEAP("committed MiB", 16),
    /** Compiled code and class metadata. */
    CODE("code MiB", 16),
    THREADS("threads", 2),
    FILE_DESCRIPTORS("descriptors", 3),
    DISK("disk MiB", 4);

    private final String label;
    private final int significantRise;

    NodeResource(String label, int significantRise) {
        this.label = label;
        this.significantRise = significantRise;
    }

    String label() {
        return label;
    }

    /** Returns the smallest rise between two windows that is not treated as noise, in the unit of the label. */
    int significantRise() {
        return significantRise;
    }
}
