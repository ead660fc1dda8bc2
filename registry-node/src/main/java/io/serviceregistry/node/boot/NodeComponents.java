package io.serviceregistry.node.boot;

import io.serviceregistry.checks.ProbeHostResolver;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.cluster.ClusterEventLog;
import io.serviceregistry.node.api.cluster.NodeStatusProvider;
import io.serviceregistry.node.api.cluster.OverloadTracker;
import io.serviceregistry.node.api.cluster.ReadinessPolicy;
import io.serviceregistry.node.api.cluster.StaleReadPolicy;
import io.serviceregistry.node.api.federation.FederationOperations;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.ApiCommandSubmitter;
import io.serviceregistry.node.api.operation.AuthorizedCatalogReader;
import io.serviceregistry.node.api.operation.BackupOperations;
import io.serviceregistry.node.api.operation.BlockingReader;
import io.serviceregistry.node.api.operation.ConsistentViewProvider;
import io.serviceregistry.node.api.operation.ConsumerLister;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.GrantOperations;
import io.serviceregistry.node.api.operation.KeyValueOperations;
import io.serviceregistry.node.api.operation.LocalCatalogSource;
import io.serviceregistry.node.api.operation.LockOperations;
import io.serviceregistry.node.api.operation.MembershipOperations;
import io.serviceregistry.node.api.operation.NamespaceDeleter;
import io.serviceregistry.node.api.operation.NamespaceLister;
import io.serviceregistry.node.api.operation.OverrideOperations;
import io.serviceregistry.node.api.operation.QuotaOperations;
import io.serviceregistry.node.api.operation.RecentChangesReader;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.operation.RemoteLinkChecker;
import io.serviceregistry.node.api.operation.RemoteLister;
import io.serviceregistry.node.api.operation.RemoteOperations;
import io.serviceregistry.node.api.operation.ServiceHistoryReader;
import io.serviceregistry.node.api.operation.StatusOperations;
import io.serviceregistry.node.api.operation.StatusOverrideLister;
import io.serviceregistry.node.api.operation.TrafficExplainer;
import io.serviceregistry.node.api.operation.TrafficOperations;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.request.RequestIdGenerator;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.datadir.DataDirectory;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.health.BalancerProbe;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.CoalescedPeerStatus;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.node.raft.ThreadWatchdog;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.watch.WatchHub;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;

/** Creates the components that every node has, and connects them to those of its role. Starts none of them, and creates no server. */
final class NodeComponents {
    final RoleComponents role;
    final ConsensusView consensus;
    final NodeConfig config;
    final NodeTls tls;
    final AuthServices auth;
    final FaultHandler faults;
    final DataDirectory directory;
    final NodeThreads threads;
    final ThreadWatchdog stalls;
    final ClusterTopology roster;
    final PeerGrpcClient peers;
    final RegistryEngine engine;
    final NodeTestHooks hooks;
    final ReadinessPolicy readiness;
    final NodeStatusProvider self;
    final ClusterEventLog eventLog;
    final BalancerProbe balancer;
    final OverloadTracker overloads;
    final AdmissionControl admission;
    final ResponseMemoryPool responses;
    final Clock clock;
    final PortQuotas quotas;
    final ConsistentViewProvider reads;
    final MirrorWiring federation;
    final MirrorSet mirrors;

    NodeComponents(NodeResources resources, RoleComponents role) {
        this.role = role;
        this.consensus = role.consensus();
        this.roster = role.roster();
        this.peers = role.peers();
        this.engine = role.engine();
        this.config = resources.config;
        this.tls = resources.tls;
        this.auth = resources.auth;
        this.faults = resources.faults;
        this.directory = resources.directory;
        this.threads = resources.threads;
        this.clock = resources.clock;
        this.quotas = resources.quotas;
        this.federation = resources.federation;
        this.hooks = resources.hooks;
        this.mirrors = federation.mirrors();
        ViewPublisher views = engine.state().views();
        RoleConditions log = role.conditions();

        ThreadPoolExecutor completions = threads.completions();
        this.stalls = new ThreadWatchdog(() -> log.slowMillis().isPresent())
                .watch("propose", engine.writes()::rounds, () -> true)
                .watch("apply", consensus::appliedIndex, log::hasEntriesToApply)
                .watch(
                        "completion",
                        completions::getCompletedTaskCount,
                        () -> !completions.getQueue().isEmpty());
        NodeConditions conditions = new NodeConditions(
                log, consensus, stalls, quotas.clients().reconnects().shedding(), engine);
        Duration electionTimeout = config.raft().electionTimeoutMax();
        StaleReadPolicy staleReads =
                new StaleReadPolicy(log.storedEntries(), consensus, views, electionTimeout, clock, threads.disk());
        this.readiness = new ReadinessPolicy(conditions, staleReads, electionTimeout, clock);
        this.self = new NodeStatusProvider(
                NodeVersion.CURRENT,
                config.consul().findAddress(config.self()).map(Object::toString).orElse(""),
                resources.settings.levels(),
                resources.supportedDataBytes,
                consensus,
                log,
                engine,
                readiness,
                tls::status,
                auth,
                log::remoteFailures,
                clock);
        quotas.clients().backlog().attach(threads.forClientCalls(), readiness::isStarting);
        // The ports of a follower do not count, because its clients can renew on the leader.
        quotas.clients()
                .backlog()
                .countClosedPorts(() -> !readiness.isListening()
                        && consensus.isLeaderReady()
                        && !views.current().image().leases().isEmpty());
        this.eventLog = new ClusterEventLog(self::status, this::peerIds, log::isInContact, peers, clock);
        this.balancer = new BalancerProbe(config, clock);
        quotas.clients()
                .reconnects()
                .attach(
                        config.self().clientAddresses(),
                        electionTimeout,
                        conditions::leaderlessSinceNanos,
                        () -> log.othersMayHaveQuorum(eventLog),
                        () -> log.onQuorumElsewhere(eventLog),
                        balancer::poll);
        this.reads = new ConsistentViewProvider(role.clientBarrier(), views, self, threads.timer());
        this.admission = new AdmissionControl(readiness, auth, views, engine.barrier(), resources.hooks::onAdmission);
        this.responses = ComponentSettingsMapper.responseBudget(threads.rpc(), clock);

        this.overloads = new OverloadTracker(
                consensus, eventLog::isReady, () -> log.replicas().readyIds(), engine.writes()::suspendExpiry, clock);
    }

    boolean isReady() {
        return self.health().ready();
    }

    /** Creates the API operations. Called while Raft starts, so that loading their classes does not delay the election. */
    ApiOperations apiOperations() {
        ViewPublisher views = engine.state().views();
        ApiCommandSubmitter submissions = new ApiCommandSubmitter(
                engine.writes(),
                views,
                new RequestIdGenerator(config.node().id(), new SecureRandom(), views),
                admission);
        BlockingReader blockingReads = new BlockingReader(
                reads, admission, views, engine.state().topicWaiters(), clock, threads.timer(), threads.completions());
        WatchHub hub = engine.state().watches();
        DiscoveryOperations discovery = new DiscoveryOperations(
                roster.id(),
                new LocalCatalogSource(reads, admission, engine.state().feed(), hub));
        WatchOperations watches = new WatchOperations(roster.id(), reads, admission, hub);
        AuthorizedCatalogReader authorized = new AuthorizedCatalogReader(reads, admission);
        ResponseHeaderMapper headers = new ResponseHeaderMapper(roster, consensus, admission::foundingId);
        return new ApiOperations(
                new RegistrationOperations(
                        submissions,
                        engine.renewals()::renew,
                        admission,
                        new ProbeHostResolver(config.node().id() + "-admission")::addresses),
                discovery,
                watches,
                new ConsumerLister(roster, consensus.nodeId(), admission, role.consumers(), threads.rpc()),
                new StatusOperations(
                        roster,
                        consensus,
                        self::status,
                        new CoalescedPeerStatus(role::statusOf, threads.timer(), threads.rpc()),
                        eventLog,
                        admission,
                        headers,
                        threads.rpc()),
                new MembershipOperations(
                        roster, role.control(), role::finalizeUpgrade, admission, headers, threads.timer()),
                new OverrideOperations(authorized, submissions, headers, threads.scans()),
                new StatusOverrideLister(roster.id(), authorized, headers),
                new TrafficOperations(authorized, submissions, headers, threads.scans()),
                new BackupOperations(NodeVersion.CURRENT, reads, admission, clock),
                new NamespaceLister(roster.id(), authorized, headers),
                new NamespaceDeleter(authorized, submissions, headers, threads.scans()),
                new QuotaOperations(roster.id(), authorized, submissions, headers),
                new RecentChangesReader(roster.id(), authorized, headers, hub.history()),
                new GrantOperations(roster.id(), auth, config.ui().oidc(), authorized, submissions, headers),
                new ServiceHistoryReader(roster.id(), authorized, headers, threads.scans(), clock),
                new TrafficExplainer(authorized, headers, threads.scans()),
                new LockOperations(roster.id(), submissions, blockingReads),
                new KeyValueOperations(roster.id(), config.kv().enabled(), submissions, blockingReads),
                new RemoteOperations(
                        roster,
                        config.consul().datacenter(),
                        new RemoteLinkChecker(mirrors::check, federation::checkMove, threads.timer()),
                        admission,
                        submissions,
                        headers),
                new RemoteLister(mirrors::status, authorized, headers),
                new FederationOperations(
                        roster.id(),
                        config.cluster().configuredId(),
                        discovery,
                        watches,
                        authorized,
                        hub,
                        mirrors,
                        clock));
    }

    List<String> peerIds() {
        return roster.members().stream()
                .map(ClusterMember::id)
                .filter(id -> !id.equals(consensus.nodeId()))
                .toList();
    }
}
