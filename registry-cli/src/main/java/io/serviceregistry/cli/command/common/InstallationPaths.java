package io.serviceregistry.cli.command.common;

import java.nio.file.Path;

/**
 * Directories of the checkout or package that contains {@code registryctl}.
 *
 * @param nodeJars the directory of the node's jars
 * @param localCluster the default directory of the local cluster
 */
public record InstallationPaths(Path nodeJars, Path localCluster) {
    /** Returns the paths within a built source checkout. */
    public static InstallationPaths ofCheckout(Path root) {
        return new InstallationPaths(root.resolve("registry-node/target/dist/lib"), root.resolve(".local-cluster"));
    }
}
