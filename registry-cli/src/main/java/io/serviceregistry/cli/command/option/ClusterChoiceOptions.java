package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.ClusterChoice;
import java.util.Optional;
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
            description =
                    "Number of healthy instances that a cluster needs with --failover, or that 'discover --wait' waits for. Default: 1.")
    private @Nullable Integer minHealthy;

    public Optional<Integer> minHealthy() {
        return Optional.ofNullable(minHealthy);
    }

    public ClusterChoice value() {
        return value(false);
    }

    /** Returns the choice of a command that uses {@code --min-healthy} itself if it {@code waits}. */
    public ClusterChoice value(boolean waits) {
        ClusterChoice named = cluster.value();
        if (failover && named.isNamed()) {
            throw new IllegalArgumentException("--cluster and --failover are mutually exclusive");
        }
        if (minHealthy != null && !failover && !waits) {
            throw new IllegalArgumentException("--min-healthy needs --failover, or 'discover --wait'");
        }
        return failover ? ClusterChoice.failover(minHealthy == null ? 1 : minHealthy) : named;
    }
}
