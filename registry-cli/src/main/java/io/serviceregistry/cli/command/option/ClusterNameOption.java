package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.ClusterChoice;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --cluster} option, which reads the mirror of a remote cluster. */
public final class ClusterNameOption {
    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description = "Read this remote cluster from the node's mirror. 'federation status' lists the names.")
    private @Nullable String name;

    public ClusterChoice value() {
        if (name != null && name.isBlank()) {
            throw new IllegalArgumentException("--cluster: '' (expected: the name of a cluster)");
        }
        return name == null ? ClusterChoice.DEFAULT : ClusterChoice.named(name);
    }
}
