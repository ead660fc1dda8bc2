package io.serviceregistry.node.boot;

import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.datadir.DataDirectory;
import io.serviceregistry.node.datadir.KnownVotersFile;
import io.serviceregistry.node.datadir.ReplicaDataDirectory;
import io.serviceregistry.node.datadir.StartFailureMapper;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.identity.IdentityMonitor;
import io.serviceregistry.node.identity.MemberIdentity;
import io.serviceregistry.node.membership.LocalMembership;
import io.serviceregistry.node.membership.NodeMembershipPhase;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.IdentityProbeGrpcClient;
import io.serviceregistry.node.peer.OriginSource;
import io.serviceregistry.node.raft.storage.SnapshotPreload;
import io.serviceregistry.node.replica.ClusterIdProbe;
import io.serviceregistry.node.replica.ClusterLineage;
import io.serviceregistry.node.time.SystemClock;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a node: opens the data directory, waits to bootstrap or join if the directory is empty, and maps failures to exit codes. */
record NodeStartup(NodeConfig config, FaultHandler faults, NodeTestHooks hooks, ClusterLineage lineage) {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /** See {@link Node#start}, and {@link ClusterJoiner#await} for {@code listenTime}. */
    Node run(Duration listenTime) throws StartException {
        LOG.info("Starting node {}, version {}", config.node().id(), NodeVersion.CURRENT);
        NodeTls tls = checkAndLoadTls(config);
        DataDirectory directory = config.node().replica().isPresent()
                ? ReplicaDataDirectory.open(config)
                : DataDirectory.open(
                        config.node().dataDir(),
                        config.cluster().id(),
                        config.node().id());
        Node node = null;
        try {
            node = config.node().replica().isPresent()
                    ? newReplica(tls, directory)
                    : newVoter(tls, directory, listenTime);
            node.startComponents();
            return node;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            abort(node, directory);
            throw new StartException(ExitCode.START_FAILED, "the node was stopped before it joined the cluster", e);
        } catch (StartException e) {
            abort(node, directory);
            throw e;
        } catch (PortInUseException e) {
            abort(node, directory);
            throw new StartException(ExitCode.PORT_BUSY, String.valueOf(e.getMessage()), e);
        } catch (IOException | RuntimeException e) {
            abort(node, directory);
            throw StartFailureMapper.explain(config, e);
        }
    }

    private Node newVoter(NodeTls tls, DataDirectory directory, Duration listenTime)
            throws StartException, IOException, PortInUseException, InterruptedException {
        SnapshotPreload preload = SnapshotPreload.start(
                directory.raft(),
                config.cluster().id(),
                NodeThreads.threadPerTask(config.node().id() + "-preload"));
        // Must follow the creation of the data directory, which may contain the audit log.
        AuthServices auth = AuthServices.of(config.auth(), config.budget(), config.audit(), new SystemClock());
        LocalMembership membership = membership(directory);
        requireFreePorts(tls);
        WaitingNode waiting = new WaitingNode(config, tls, membership, hooks.supportedLevel());
        IdentityMonitor identities = null;
        Node node = null;
        try {
            boolean isNew = membership.phase() == NodeMembershipPhase.NEW;
            if (isNew) {
                new ClusterJoiner(config, tls, membership, waiting, auth).await(listenTime);
            }
            identities = identityMonitor(directory, membership, tls);
            if (!isNew || membership.info().record().isRestored()) {
                new IdentityStartupCheck(config, identities, waiting)
                        .await(directory.addresses(Runnable::run).load(), listenTime);
            }
            identities.onRunning();
            NodeResources resources =
                    new NodeResources(config, config.cluster().id(), tls, auth, faults, directory, hooks);
            node = new Node(
                    new NodeComponents(resources, new VoterComponents(resources, membership, identities, preload)));
        } finally {
            if (node == null && identities != null) {
                identities.close();
            }
            waiting.close();
        }
        return node;
    }

    private Node newReplica(NodeTls tls, DataDirectory directory)
            throws StartException, IOException, PortInUseException {
        AuthServices auth = AuthServices.of(config.auth(), config.budget(), config.audit(), new SystemClock());
        requireFreePorts(tls);
        String clusterId = ClusterIdProbe.find(config, lineage, tls, new SystemClock());
        NodeResources resources = new NodeResources(config, clusterId, tls, auth, faults, directory, hooks);
        return new Node(new NodeComponents(resources, new ReplicaComponents(resources, clusterId, lineage)));
    }

    /** Logs the warnings about the configuration, applies the {@link SecurityCheck}, and loads the certificates. */
    static NodeTls checkAndLoadTls(NodeConfig config) throws StartException {
        config.warnings().forEach(LOG::warn);
        SecurityCheck.require(config);
        return new NodeTls(config, new SystemClock());
    }

    private IdentityMonitor identityMonitor(DataDirectory directory, LocalMembership membership, NodeTls tls)
            throws StartException {
        KnownVotersFile file = directory.voters(membership.voterId());
        MemberIdentity identity = new MemberIdentity(
                membership.voterId(),
                hooks.bootstrapHash(membership.info().record()),
                new SecureRandom().nextLong(),
                config.self().peer(),
                file.loaded(),
                file,
                new SystemClock());
        OriginSource origin =
                new OriginSource(config.cluster().id(), config.node().id(), identity);
        return new IdentityMonitor(
                identity,
                new IdentityProbeGrpcClient(config.cluster(), origin, tls, new SystemClock()),
                directory.predecessors(),
                directory.refusal(),
                config.raft().electionTimeoutMax(),
                new SystemClock());
    }

    private LocalMembership membership(DataDirectory directory) throws StartException, IOException {
        LocalMembership membership = new LocalMembership(
                config.node().id(),
                config.cluster().members().stream().map(ClusterMember::id).toList(),
                directory.membership());
        if (membership.phase() == NodeMembershipPhase.REMOVED) {
            throw new StartException(
                    ExitCode.REMOVED,
                    "node.data-dir: " + config.node().dataDir() + " belongs to a node that was removed from the cluster"
                            + " (to add it again, empty the directory, start the node, and run registryctl members add "
                            + config.node().id() + "=HOST)");
        }
        return membership;
    }

    /**
     * Fails early if a port is in use. The servers start after Raft, so the node would otherwise bootstrap or join a cluster and then exit.
     */
    private void requireFreePorts(NodeTls tls) throws StartException, PortInUseException, IOException {
        ListenerCheck check = ListenerCheck.of(config, tls);
        check.requireDistinct();
        Optional<String> foreignHost = check.findForeignHost();
        if (foreignHost.isPresent()) {
            throw new StartException(ExitCode.START_FAILED, foreignHost.get());
        }
        for (ListenerSettings listener : check.listeners()) {
            listener.requireFree();
        }
    }

    private static void abort(@Nullable Node node, DataDirectory directory) {
        if (node != null) {
            var unused = node.stop();
        } else {
            closeQuietly(directory);
        }
    }

    static void closeQuietly(DataDirectory directory) {
        try {
            directory.close();
        } catch (IOException e) {
            LOG.warn("Failed to unlock the data directory", e);
        }
    }
}
