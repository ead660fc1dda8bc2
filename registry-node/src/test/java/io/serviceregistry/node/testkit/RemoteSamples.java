package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.RemoveRemote;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.state.StateImage;
import java.util.List;
import java.util.SplittableRandom;
import org.pcollections.TreePMap;

/** Remote clusters for tests: fixed samples, which the golden files depend on, and random commands. */
public final class RemoteSamples {
    /** A remote with every field set. */
    public static final RemoteCluster WEST = new RemoteCluster(
            "west",
            List.of("10.1.0.1:7401", "[fd00::2]:7401"),
            true,
            "pem",
            "registry.west",
            "secret",
            List.of("default", "shop"),
            List.of("far", "shop"),
            1_000,
            2);

    public static final List<Command> COMMANDS = List.of(
            new SetRemote(WEST, false),
            new SetRemote(WEST.withPriority(0), true),
            new SetRemote(remote("north"), false),
            new RemoveRemote("west"));

    private RemoteSamples() {}

    /** Returns a remote without TLS, token and priority that mirrors the default namespace. */
    public static RemoteCluster remote(String name, String... homeNamespaces) {
        return new RemoteCluster(
                name, List.of(name + ":7401"), false, "", "", "", List.of("default"), List.of(homeNamespaces), 0, 0);
    }

    public static FederationImage image() {
        return FederationImage.of(
                TreePMap.singleton("west", WEST).plus("north", remote("north").withPriority(3)));
    }

    /** Returns a command that changes one of few remotes, or that writes a namespace which may have a home. */
    static Command randomCommand(SplittableRandom random, StateImage image) {
        String name = random.nextBoolean() ? "west" : "north";
        return switch (random.nextInt(8)) {
            case 0 -> new RemoveRemote(name);
            case 1 -> new DeregisterInstance(InstanceKey.of("far", "a", "i-1"), UpdateInstance.ANY);
            case 2 -> new CloseSession("far", 1);
            default -> new SetRemote(randomRemote(random, name, image), random.nextInt(3) == 0);
        };
    }

    private static RemoteCluster randomRemote(SplittableRandom random, String name, StateImage image) {
        // The default namespace is requested only while it is in use, because a home would block all other commands.
        List<List<String>> homes =
                List.of(List.of(), List.of("far"), List.of("away", image.instances() > 3 ? "default" : "far"));
        return new RemoteCluster(
                name,
                List.of("a:1", "b:1").subList(0, 1 + random.nextInt(2)),
                random.nextInt(8) != 0,
                random.nextBoolean() ? "pem" : "",
                random.nextInt(8) == 0 ? "other" : "",
                List.of("", "old", "new").get(random.nextInt(3)),
                List.of("default"),
                homes.get(random.nextInt(homes.size())),
                0,
                List.of(0, 0, 1, RemoteCluster.MAX_PRIORITY).get(random.nextInt(4)));
    }
}
