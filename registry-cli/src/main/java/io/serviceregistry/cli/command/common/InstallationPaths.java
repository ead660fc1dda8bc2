package io.serviceregistry.cli.command.common;

import java.nio.file.Path;

/**
 * Directories of the checkout or package that contains {@code registryctl}.
 *
 * @param nodeJars the directory of the node's jars
 * @param localCluster the default directory of the local cluster
 */
public record InstallationPaths(Path nodeJars, Path localCluster) {}
