package io.serviceregistry.client.testkit;

/** The seed for randomized tests. It is fixed, unless {@code -Dseed=...} is given to reproduce a failure. */
public final class ClientTestSeeds {

    private static final long FIXED = 20_260_101L;

    private ClientTestSeeds() {}

    public static long seed() {
        return Long.getLong("seed", FIXED);
    }
}
