package io.serviceregistry.node.core.cluster.state;

import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.cluster.SetReplicaWait;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.kernel.CommandHandlers;
import io.serviceregistry.node.core.kernel.Domain;
import io.serviceregistry.node.core.lease.state.LeaseDomain;
import java.util.function.LongConsumer;

/**
 * The cluster domain: applies changes of the settings, the feature level and the bootstrap id, and records consistency checks
 * and the wait for read replicas.
 */
public final class ClusterDomain implements Domain {
    private static final int SCALARS = 11;
    private static final int FEATURE_LEVEL = 12;
    private static final int REPLICA_WAIT = 30;

    private final ApplyContext context;
    private final LeaseDomain leases;
    private final LongConsumer onBootstrap;
    private DigestComparison comparison;
    private long replicaWaitMillis;

    public ClusterDomain(
            ApplyContext context,
            LeaseDomain leases,
            DigestComparison comparison,
            long replicaWaitMillis,
            LongConsumer onBootstrap) {
        this.onBootstrap = onBootstrap;
        this.context = context;
        this.leases = leases;
        this.comparison = comparison;
        this.replicaWaitMillis = replicaWaitMillis;
    }

    @Override
    public void registerHandlers(CommandHandlers handlers) {
        handlers.addAlwaysDone(AdoptSettings.class, command -> context.adopt(command.settings()));
        handlers.addAlwaysDone(FoundCluster.class, command -> {
            leases.table().initBootstrapId(command.bootstrapId());
            onBootstrap.accept(leases.table().bootstrapId());
        });
        handlers.addAlwaysDone(RaiseFeatureLevel.class, this::raiseFeatureLevel);
        handlers.addAlwaysDone(CompareStates.class, this::compareStates);
        handlers.addAlwaysDone(SetReplicaWait.class, this::setReplicaWait);
    }

    private void raiseFeatureLevel(RaiseFeatureLevel command) {
        if (command.proposerTerm() == context.term()) {
            context.raiseFeatureLevel(command.level());
        }
    }

    private void compareStates(CompareStates command) {
        boolean comparable = command.logIndex() > comparison.comparedIndex() && command.logIndex() < context.logIndex();
        if (command.proposerTerm() == context.term() && comparable) {
            comparison = comparison.after(command);
        }
    }

    private void setReplicaWait(SetReplicaWait command) {
        if (command.proposerTerm() == context.term()) {
            replicaWaitMillis = command.remainingMillis();
        }
    }

    public long replicaWaitMillis() {
        return replicaWaitMillis;
    }

    public DigestComparison comparison() {
        return comparison;
    }

    /**
     * Includes the single values of the kernel and of the lease domain, because the released digest hashes them together with the settings.
     * The first feature level contributes 0, to match versions without feature levels.
     */
    @Override
    public long digest() {
        long scalars = new Fingerprint(SCALARS)
                .add(context.revision())
                .add(context.timeMillis())
                .add(leases.table().nextId())
                .add(leases.graceUntilMillis())
                .add(leases.startedTerm())
                .add(context.requestCutoffMillis())
                .add(context.settings())
                .add(comparison)
                .value();
        if (replicaWaitMillis != 0) {
            scalars += new Fingerprint(REPLICA_WAIT).add(replicaWaitMillis).value();
        }
        int level = context.featureLevel();
        return level == FeatureLevel.FIRST
                ? scalars
                : scalars + new Fingerprint(FEATURE_LEVEL).add(level).value();
    }
}
