package io.serviceregistry.cli.command;

import java.nio.file.Path;

/**
 * Directories of the checkout or package that contains {@code registryctl}.
 *
 * @param nodeJars the directory of the node's jars
 * @param localCluster the default directory of the local cluster
 */
public record Installation(Path nodeJars, Path localCluster) {
    /** Returns the paths within a built source checkout. */
    public static Installation ofCheckout(Path root) {
        return new Installation(root.resolve("registry-node/target/dist/lib"), root.resolve(".local-cluster"));
    }
}
