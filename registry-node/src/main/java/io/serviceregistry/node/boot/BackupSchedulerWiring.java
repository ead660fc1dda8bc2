package io.serviceregistry.node.boot;

import io.serviceregistry.node.backup.BackupDirectory;
import io.serviceregistry.node.backup.BackupFileNaming;
import io.serviceregistry.node.backup.BackupScheduler;
import io.serviceregistry.node.codec.file.BackupMetadata;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.membership.LocalMembership;
import io.serviceregistry.node.metrics.MetricDefinition;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.time.SystemClock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Connects a {@link BackupScheduler} to a voter whose backups are enabled. */
record BackupSchedulerWiring(NodeConfig config, ClusterTopology roster, RegistryEngine engine)
        implements BackupScheduler.Source {
    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(5);

    /** The share of the data's file system that the default directory may use. The rest is for the data and for other programs. */
    private static final double MAX_DEFAULT_SHARE = 0.1;

    /** Registers the metrics, and runs the schedule on {@code thread} until that is shut down. */
    BackupScheduler start(LocalMembership membership, NodeMetrics metrics, ScheduledExecutorService thread) {
        BackupFileNaming series = new BackupFileNaming(
                roster.id(), config.node().id(), membership.info().record().bootstrapNodes());
        BackupDirectory directory = new BackupDirectory(
                config.backup().dir().orElseThrow(),
                series,
                config.node().dataDir(),
                config.raft().logReserveBytes(),
                config.backup().isDefaultDir() ? MAX_DEFAULT_SHARE : 1);
        BackupScheduler schedule = new BackupScheduler(config.backup(), directory, this, new SystemClock());
        metrics.gauge(MetricDefinition.BACKUP_AGE, schedule::ageSeconds);
        metrics.gauge(
                MetricDefinition.BACKUP_INTERVAL,
                () -> config.backup().interval().toMillis() / 1e3);
        metrics.counter(MetricDefinition.BACKUP_FAILURES, schedule::failures);
        runAfter(Duration.ZERO, schedule, thread);
        return schedule;
    }

    private static void runAfter(Duration delay, BackupScheduler schedule, ScheduledExecutorService thread) {
        var unused = thread.schedule(
                () -> runAfter(schedule.run(), schedule, thread), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public Optional<CatalogView> currentView() {
        try {
            return Optional.of(engine.barrier().await(BARRIER_TIMEOUT).get());
        } catch (ExecutionException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    @Override
    public boolean isTrusted() {
        return engine.state().verifier().isTrusted();
    }

    @Override
    public BackupMetadata origin(long wallMillis) {
        return new BackupMetadata(
                roster.id(),
                config.node().id(),
                NodeVersion.CURRENT,
                wallMillis,
                roster.members().stream()
                        .map(member -> member.peer().toString())
                        .toList());
    }
}
