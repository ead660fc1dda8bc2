package io.serviceregistry.node.testkit;

/** Decides how many fixed seeds a test runs. */
public final class SeedCount {
    private SeedCount() {}

    /** Returns {@code -Dseeds} if it is set, all seeds with {@code -Dthorough}, and otherwise a fifth of them. */
    public static int of(int all) {
        return Integer.getInteger("seeds", Boolean.getBoolean("thorough") ? all : (all + 4) / 5);
    }
}
