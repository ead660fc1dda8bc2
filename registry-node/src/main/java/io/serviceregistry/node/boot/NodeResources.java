package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.consistency.DigestMismatch;
import io.serviceregistry.node.consistency.Quarantine;
import io.serviceregistry.node.consistency.UpgradeBackup;
import io.serviceregistry.node.datadir.DataDirectory;
import io.serviceregistry.node.engine.AppliedState;
import io.serviceregistry.node.engine.EngineSettings;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.write.LeaderTask;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import java.util.Optional;
import java.util.function.IntUnaryOperator;

/** The parts of a node that exist before it has a log: its settings, threads, limits and empty state. */
final class NodeResources {
    final NodeConfig config;
    final NodeTls tls;
    final AuthServices auth;
    final FaultHandler faults;
    final DataDirectory directory;
    final NodeTestHooks hooks;
    final NodeThreads threads;
    final Clock clock = new SystemClock();
    final PortQuotas quotas;
    final EngineSettings settings;
    final long supportedDataBytes;
    final AppliedState state;
    final MirrorWiring federation;
    final Quarantine quarantine;

    NodeResources(
            NodeConfig config,
            String clusterId,
            NodeTls tls,
            AuthServices auth,
            FaultHandler faults,
            DataDirectory directory,
            NodeTestHooks hooks) {
        this.config = config;
        this.tls = tls;
        this.auth = auth;
        this.faults = faults;
        this.directory = directory;
        this.hooks = hooks;
        this.threads = NodeThreads.create(config.node().id(), faults);
        this.quotas = hooks.quotas(config, clock);
        this.settings = ComponentSettingsMapper.engine(
                config, FeatureLevelSupport.holdingFor(hooks.rollbackPeriod(), hooks.supportedLevel(), clock));
        this.supportedDataBytes = ComponentSettingsMapper.supportedDataBytes(
                config, Runtime.getRuntime().maxMemory());
        this.state = new AppliedState(settings, threads.forEngine(), this::onConsistencyResult);
        this.federation =
                new MirrorWiring(config, clusterId, tls, directory.mirrors(), state.views()::current, threads, clock);
        state.feed().subscribe(federation, Runnable::run);
        this.quarantine = new Quarantine(
                state.views(),
                divergence -> WatchOperations.onConsistencyCheck(state.watches(), divergence),
                threads.completions());
    }

    RegistryEngine newEngine(
            Replicator log,
            ConsensusView consensus,
            PeerGrpcClient peers,
            IntUnaryOperator replicaLevelLimit,
            UpgradeBackup upgradeBackup,
            LeaderTask... tasks) {
        return new RegistryEngine(
                settings,
                state,
                log,
                consensus,
                peers,
                clock,
                threads.forEngine(),
                replicaLevelLimit,
                upgradeBackup,
                tasks);
    }

    private void onConsistencyResult(Optional<DigestMismatch> divergence) {
        quarantine.onDivergenceChange(divergence);
    }
}
