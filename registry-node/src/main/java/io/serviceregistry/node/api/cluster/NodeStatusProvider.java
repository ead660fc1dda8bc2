package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.consistency.LocalStateVerifier;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.cluster.state.NodeDigestStatus;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.net.tls.NodeTlsStatus;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.CoalescedReadBarrier;
import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.replication.suspension.SuspensionCause;
import io.serviceregistry.node.replication.write.ExpirySuspension;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.ExpirySuspensionCause;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TlsMode;
import io.serviceregistry.proto.v1.TlsStatus;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Reports this node's status and the staleness of its view. Thread-safe.
 *
 * <p>The header of a status names only the node, its role, its leader and its state. The node that responds to a client adds the rest.
 */
public final class NodeStatusProvider implements ViewFreshness {
    /** Maximum number of services in self-preservation that a status lists. More would not help, as so many share one cause. */
    static final int MAX_HELD = 100;

    private static final Map<Role, NodeRole> ROLES = ProtoEnumMapper.toSchema(Role.class, NodeRole.class, "NODE_ROLE_");
    private static final Map<NodeTlsMode, TlsMode> TLS_MODES =
            ProtoEnumMapper.toSchema(NodeTlsMode.class, TlsMode.class, "TLS_MODE_");
    private static final Map<SuspensionCause, ExpirySuspensionCause> CAUSES =
            ProtoEnumMapper.toSchema(SuspensionCause.class, ExpirySuspensionCause.class, "EXPIRY_SUSPENSION_CAUSE_");

    private final String version;
    private final String consulAddress;
    private final Supplier<FeatureLevelSupport> levels;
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
            Supplier<FeatureLevelSupport> levels,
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

    /** Returns whether clients should use this node. */
    public NodeHealth health() {
        Optional<String> leaderId = consensus.leaderId();
        ReadinessPolicy.Verdict verdict = readiness.evaluate(leaderId);
        return new NodeHealth(
                consensus.nodeId(), consensus.role(), leaderId.orElse(""), verdict.availability(), verdict.reason());
    }

    /** Returns the current status of this node. */
    public StatusResponse status() {
        CatalogView view = views.current();
        StateImage image = view.image();
        FeatureLevelSupport support = levels.get();
        NodeHealth health = health();
        Suspension expiry = suspension.current();
        ReplicaSetStatus replicas = storage.replicas();
        boolean leads = health.leaderId().equals(health.nodeId());
        StatusResponse.Builder status = StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder()
                        .setNodeId(health.nodeId())
                        .setRole(ProtoEnumMapper.of(ROLES, health.role()))
                        .setLeaderId(health.leaderId())
                        .setRevision(image.revision())
                        .setLogIndex(image.logIndex())
                        .setRegistryTimeMillis(image.timeMillis()))
                .setVersion(version)
                .setReady(health.ready())
                .setNotReadyReason(health.notReadyReason())
                .setTerm(consensus.term())
                .setCommitIndex(consensus.commitIndex())
                .setStateDigest(HexFormat.of().toHexDigits(image.digest()))
                .setInstances(image.instances())
                .setLeases(image.leases().size())
                .setServices(image.services().size())
                .addAllHeldServices(image.preserved().keySet().stream()
                        .limit(MAX_HELD)
                        .map(Object::toString)
                        .toList())
                .setUptimeMillis(TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startedAtNanos))
                .setSnapshotIndex(storage.snapshotIndex())
                .setDiskSlowMillis(storage.slowMillis().orElse(0))
                .setFeatureLevel(image.featureLevel())
                .setSupportedFeatureLevel(support.highest())
                .setHoldsFeatureLevel(support.holds() && image.featureLevel() < support.highest())
                .setTls(tlsStatus(tls.get()))
                .setAccessMode(
                        auth.effectiveAccess(view).enforced()
                                ? AccessMode.ACCESS_MODE_CLOSED
                                : AccessMode.ACCESS_MODE_OPEN)
                .setRepairing(storage.isRepairing())
                .setConsulAddress(consulAddress)
                .setLocksSuspendedReason(LockSuspensionFormatter.describe(
                        image.locks().fence(), image.timeMillis(), leads ? remoteFailures.get() : Map.of()))
                .setExpirySuspendedReason(expiry.reason())
                .setExpirySuspendedCause(ProtoEnumMapper.of(CAUSES, expiry.cause()))
                .addAllOverloadedNodes(expiry.overloadedNodes())
                .addAllStalledMembers(storage.stalledMembers())
                .setDataSizeBytes(image.quotas().bytes())
                .setMaxDataSizeBytes(image.quotas().maxBytes())
                .setSupportedDataSizeBytes(supportedDataBytes)
                .setReplica(ReplicaId.matches(health.nodeId()))
                .addAllReplicas(replicas.reports())
                .setMinReadyReplicas(replicas.minReady())
                .setAwaitsQuorum(replicas.awaitsQuorum());
        addConsistencyCheck(status, image.comparison());
        return status.build();
    }

    /** Returns the status that stands in for a member whose identity the cluster rejects. */
    public static StatusResponse ofRejectedMember(String nodeId, String reason, NodeTlsStatus tls) {
        return StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setNodeId(nodeId).setRole(NodeRole.NODE_ROLE_NOT_SERVING))
                .setNotReadyReason(reason)
                .setStateDigest(HexFormat.of().toHexDigits(0L))
                .setFeatureLevel(FeatureLevel.FIRST)
                .setSupportedFeatureLevel(FeatureLevel.NEWEST)
                .setTls(tlsStatus(tls))
                .setAccessMode(AccessMode.ACCESS_MODE_OPEN)
                .build();
    }

    private void addConsistencyCheck(StatusResponse.Builder status, DigestComparison compared) {
        status.setComparedIndex(compared.comparedIndex()).setAgreedIndex(state.verifiedIndex());
        compared.nodes().stream()
                .filter(node -> node.digest() == null)
                .map(NodeDigestStatus::nodeId)
                .forEach(status::addNotCompared);
        state.divergence()
                .ifPresent(found -> status.getDivergenceBuilder()
                        .setLogIndex(found.logIndex())
                        .setDigest(found.digestText())
                        .setMajorityDigest(found.majorityDigestText()));
    }

    private static TlsStatus.Builder tlsStatus(NodeTlsStatus tls) {
        return TlsStatus.newBuilder()
                .setMode(ProtoEnumMapper.of(TLS_MODES, tls.mode()))
                .setCertificateExpiresAtMillis(tls.expiresAtMillis())
                .setPlaintextBeyondLoopback(tls.plaintextBeyondLoopback());
    }
}
