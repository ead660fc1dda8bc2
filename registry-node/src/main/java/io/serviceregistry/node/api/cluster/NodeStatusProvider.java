package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.consistency.LocalStateVerifier;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.cluster.state.NodeDigestStatus;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.net.tls.NodeTlsStatus;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.CoalescedReadBarrier;
import io.serviceregistry.node.replication.write.ExpirySuspension;
import io.serviceregistry.node.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Reports this node's status and the staleness of its view. Thread-safe. */
public final class NodeStatusProvider implements ViewFreshness {
    private final String version;
    private final String consulAddress;
    private final FeatureLevelSupport levels;
    private final long supportedDataBytes;
    private final ConsensusView consensus;
    private final StorageStatus storage;
    private final LocalStateVerifier state;
    private final ViewPublisher views;
    private final CoalescedReadBarrier barrier;
    private final ReadinessPolicy readiness;
    private final ExpirySuspension suspension;
    private final Supplier<NodeTlsStatus> tls;
    private final AuthServices auth;
    private final Supplier<Map<String, LinkFailure.Kind>> remoteFailures;
    private final Clock clock;
    private final long startedAtNanos;

    /** The status of the Raft log and its copies. Thread-safe and non-blocking. */
    public interface StorageStatus {
        /** Returns true while the log may lack entries that this node has acknowledged. */
        boolean isRepairing();

        /** Returns the log index of the newest durable snapshot, or 0 if there is none. */
        long snapshotIndex();

        /** Returns how long the disk has been slow, or empty if it is not slow. */
        OptionalLong slowMillis();

        /** Returns the voters that acknowledge none of this node's entries, sorted. Empty if it is not the leader. */
        List<String> stalledMembers();

        /** Returns the read replicas that report to this node. */
        ReplicaSetStatus replicas();
    }

    /** Creates the status provider. The node's uptime is measured from this call. */
    public NodeStatusProvider(
            String version,
            String consulAddress,
            FeatureLevelSupport levels,
            long supportedDataBytes,
            ConsensusView consensus,
            StorageStatus storage,
            RegistryEngine engine,
            ReadinessPolicy readiness,
            Supplier<NodeTlsStatus> tls,
            AuthServices auth,
            Supplier<Map<String, LinkFailure.Kind>> remoteFailures,
            Clock clock) {
        this.version = version;
        this.consulAddress = consulAddress;
        this.levels = levels;
        this.supportedDataBytes = supportedDataBytes;
        this.consensus = consensus;
        this.storage = storage;
        this.state = engine.state().verifier();
        this.views = engine.state().views();
        this.barrier = engine.barrier();
        this.readiness = readiness;
        this.suspension = engine.writes().suspension();
        this.tls = tls;
        this.auth = auth;
        this.remoteFailures = remoteFailures;
        this.clock = clock;
        this.startedAtNanos = clock.monotonicNanos();
    }

    @Override
    public OptionalLong ageMillis() {
        OptionalLong confirmed = barrier.ageMillis();
        return confirmed.isPresent() ? confirmed : OptionalLong.of(UNKNOWN_AGE_MILLIS);
    }

    /** Returns the current status of this node. */
    public NodeStatusReport status() {
        CatalogView view = views.current();
        StateImage image = view.image();
        Optional<String> leaderId = consensus.leaderId();
        String leader = leaderId.orElse("");
        ReadinessPolicy.Verdict verdict = readiness.evaluate(leaderId);
        return new NodeStatusReport(
                consensus.nodeId(),
                consensus.role(),
                leader,
                StateVersion.of(view),
                version,
                verdict.availability(),
                verdict.reason(),
                consensus.term(),
                consensus.commitIndex(),
                image.digest(),
                image.instances(),
                image.leases().size(),
                image.services().size(),
                image.preserved().keySet().stream()
                        .limit(NodeStatusReport.MAX_HELD)
                        .map(Object::toString)
                        .toList(),
                TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startedAtNanos),
                storage.snapshotIndex(),
                storage.slowMillis().orElse(0),
                consistencyStatus(image.comparison()),
                image.featureLevel(),
                levels.highest(),
                levels.holds(),
                tls.get(),
                auth.effectiveAccess(view).enforced(),
                storage.isRepairing(),
                consulAddress,
                LockSuspensionFormatter.describe(
                        image.locks().fence(),
                        image.timeMillis(),
                        leader.equals(consensus.nodeId()) ? remoteFailures.get() : Map.of()),
                suspension.current(),
                storage.stalledMembers(),
                new DataSizeStatus(image.quotas().bytes(), image.quotas().maxBytes(), supportedDataBytes),
                storage.replicas());
    }

    private ConsistencyCheckStatus consistencyStatus(DigestComparison compared) {
        return new ConsistencyCheckStatus(
                compared.comparedIndex(),
                state.verifiedIndex(),
                compared.nodes().stream()
                        .filter(standing -> standing.digest() == null)
                        .map(NodeDigestStatus::nodeId)
                        .toList(),
                state.divergence().map(ConsistencyCheckStatus.Divergence::of));
    }
}
