package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.federation.AdoptedNamespace;
import io.serviceregistry.node.core.federation.ConfirmHomes;
import io.serviceregistry.node.core.lock.LockFence;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.lock.ResumeLocks;
import java.util.List;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Commands and state of a restored cluster, with every field set. */
public final class RecoverySamples {
    public static final List<Command> COMMANDS =
            List.of(new ResumeLocks(true, true, "shop"), new ConfirmHomes("west", List.of("jobs"), List.of("shop")));
    public static final TreePMap<String, AdoptedNamespace> ADOPTED =
            TreePMap.singleton("reports", new AdoptedNamespace("reports", List.of("east:7401")));

    private static final LockFence FENCE =
            new LockFence(true, 15_000, 180_000, TreePSet.of("west"), TreePSet.of("jobs"));

    private RecoverySamples() {}

    public static LockImage withFence(LockImage locks) {
        return new LockImage(locks.revision(), locks.sessions(), locks.claims(), FENCE);
    }
}
