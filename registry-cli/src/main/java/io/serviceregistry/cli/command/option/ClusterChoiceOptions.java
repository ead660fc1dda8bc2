package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.ClusterChoice;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options {@code --cluster}, {@code --failover} and {@code --min-healthy}, which select the cluster of a read. */
public final class ClusterChoiceOptions {
    @Mixin
    private ClusterNameOption cluster = new ClusterNameOption();

    @Option(
            names = "--failover",
            description =
                    "Read the local cluster if it has a healthy instance, and otherwise the first remote cluster that has one.")
    private boolean failover;

    @Option(
            names = "--min-healthy",
            paramLabel = "N",
            description = "With --failover, the number of healthy instances that a cluster needs. Default: 1.")
    private @Nullable Integer minHealthy;

    public ClusterChoice value() {
        ClusterChoice named = cluster.value();
        if (failover && named.isNamed()) {
            throw new IllegalArgumentException("--cluster and --failover are mutually exclusive");
        }
        if (minHealthy != null && !failover) {
            throw new IllegalArgumentException("--min-healthy needs --failover");
        }
        return failover ? ClusterChoice.failover(minHealthy == null ? 1 : minHealthy) : named;
    }
}
