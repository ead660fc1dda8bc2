package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import java.util.Map;

/** Grows the Raft log with large writes that are not recorded in the history. */
public final class RaftLogFiller {
    private static final int WRITES = 400;
    private static final String LARGE = "x".repeat(7_000); // metadata is limited to 8 KiB

    private RaftLogFiller() {}

    /** Writes 2.8 MB, or less if some writes fail. */
    public static void write(RegistryCluster cluster) {
        try (RegistryClient client = cluster.client().name("ballast").build()) {
            InstanceSpec spec = InstanceSpec.of(InstanceKey.of("ballast", "b"))
                    .withLease(LeasePolicy.withoutTtl())
                    .withMetadata(Map.of("ballast", LARGE));
            for (int i = 0; i < WRITES; i++) {
                try {
                    client.register(spec);
                } catch (RegistryException e) {
                    // Ignored: the remaining writes grow the log enough.
                }
            }
        }
    }
}
