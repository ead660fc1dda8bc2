package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.GeneratedToken;
import io.serviceregistry.bench.cluster.TwoDatacenters;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.robustness.checker.CheckHistoryCommand;
import io.serviceregistry.bench.robustness.checker.ExpectedWatchEvents;
import io.serviceregistry.bench.robustness.checker.IdleLogChecker;
import io.serviceregistry.bench.robustness.checker.MirrorChecker;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings.Mode;
import io.serviceregistry.bench.robustness.harness.MonitoredCluster;
import io.serviceregistry.bench.robustness.harness.RobustnessScenario;
import io.serviceregistry.bench.robustness.history.ExportedLog;
import io.serviceregistry.bench.robustness.history.OperationHistory;
import io.serviceregistry.bench.robustness.inject.SeededShuffle;
import io.serviceregistry.bench.robustness.workload.HistoryRecorder;
import io.serviceregistry.bench.robustness.workload.MirrorWorkload;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.ListRemotesRequest;
import io.serviceregistry.proto.v1.Remote;
import io.serviceregistry.proto.v1.RemoteStatus;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.Verb;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The {@code federation} scenario: east mirrors west over a slow link, while the link is cut, nodes of both clusters are killed, a caller
 * fails over, and west loses its data. {@link MirrorChecker} then checks every read and watch of the mirrors against west's log.
 *
 * <p>Each step waits for a condition, so no check depends on the speed of the machine.
 */
public final class FederationScenario extends RobustnessScenario {
    private static final Duration STALE_AFTER = Duration.ofSeconds(6);

    /** Keeps the whole Raft logs for the checkers. */
    private static final String SETTINGS = """
            federation:
              stale-after: %ds
            raft:
              snapshot-entries: 10000000
              snapshot-commands: 1000000000
              snapshot-size: 4GB
              snapshot-interval: 24h
            """.formatted(STALE_AFTER.toSeconds());

    private static final int INITIAL_WRITES = 300;
    private static final int PEAK_RATE = 1_200; // some writes change nothing, or a service that is not exported
    private static final int PEAK_WRITES = 6_000;
    private static final int RATE = 30; // leaves CPU time for the nodes that restart

    /** Few enough that their changes are far smaller than a snapshot, even if they are sent to five nodes twice. */
    private static final int WRITES_DURING_PARTITION = 120;

    private static final Duration RETAINED_TTL = Duration.ofSeconds(10);
    private static final Duration CONNECTION_AGE = Duration.ofHours(1);
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final int kills;
    private final GeneratedToken token = new GeneratedToken("east");
    private final List<MirrorChecker.Uptime> uptimes = new ArrayList<>();

    public FederationScenario(FaultTestSettings plan, int kills) {
        super(plan);
        this.kills = kills;
    }

    @Override
    protected void execute() throws IOException {
        Optional<String> unavailable = TwoDatacenters.unavailableReason();
        if (unavailable.isPresent()) {
            report.skip("the federation scenario: " + unavailable.get());
            return;
        }
        TwoDatacenters datacenters =
                TwoDatacenters.create(plan.nodes(), plan.directory(), plan.java(), plan.settings() + SETTINGS);
        onClose(datacenters::close);
        if (plan.has(Mode.SECURE)) {
            datacenters.east().withTls(CONNECTION_AGE).withAccessControl();
            datacenters.west().withTls(CONNECTION_AGE).withAccessControl();
        } else {
            report.skip("the check that a service without a grant is not mirrored: it needs --secure");
        }
        new Run(datacenters).execute();
    }

    /** The steps of the scenario, on a network that has been set up. */
    private final class Run {
        private final TwoDatacenters datacenters;
        private final MonitoredCluster east;
        private final MonitoredCluster west;
        private final Path historyFile = plan.directory().resolve("mirror.history");
        private final HistoryRecorder history = new HistoryRecorder(historyFile, Set.of());
        private final MirrorWorkload load;

        Run(TwoDatacenters datacenters) {
            this.datacenters = datacenters;
            this.east = new MonitoredCluster(datacenters.east());
            this.west = new MonitoredCluster(datacenters.west());
            this.load = new MirrorWorkload(TwoDatacenters.WEST, east.calls(), west.calls(), history, random.split());
            onClose(() -> Unchecked.run(history::close));
        }

        void execute() throws IOException {
            start(west);
            startIdle(east);
            onClose(load::close);
            long roundTripMillis = datacenters.measureRoundTrip().toMillis();
            progress("the round trip between the clusters is " + roundTripMillis + " ms");
            report.count("round trip of the link, in ms", roundTripMillis);
            long snapshotBytes = load.registerBallast();
            long foundingId = connect();

            partition(snapshotBytes);
            IdleLogChecker.Period peak = writeAtPeakRate();
            east.abandonLeases(plan.seed()); // its log had to stay idle until now
            killNodes();
            progress("draining and killing the local instances of a caller");
            try (var failover =
                    new DatacenterFailoverCheck(any(east.calls()), any(west.calls()), random.split(), report)) {
                failover.run(this::awaitMirrors);
            }
            west.runFinalChecks(report);
            ExportedLog remoteLog = wipeRemote();

            progress("checking the history");
            load.close();
            history.close();
            east.runFinalChecks(report);
            Predicate<String> exported =
                    service -> !plan.has(Mode.SECURE) || service.startsWith(MirrorWorkload.EXPORTED_PREFIX);
            var link = new MirrorChecker.Link(TwoDatacenters.WEST, foundingId, exported, STALE_AFTER);
            west.cluster().close();
            IdleLogChecker.check(stopAndExportLog(east), peak, report);
            report.append(
                    "",
                    MirrorChecker.check(
                            OperationHistory.read(historyFile), ExpectedWatchEvents.of(remoteLog), link, uptimes));
        }

        /** Links east to west, starts reading, and returns the bootstrap id of west. */
        private long connect() {
            progress("connecting the clusters");
            grantToken();
            Remote.Builder link = TwoDatacenters.linkTo(west.cluster()).addNamespaces("default");
            TwoDatacenters.setRemote(east.cluster(), plan.has(Mode.SECURE) ? link.setToken(token.text()) : link);
            load.startReading();
            load.write(INITIAL_WRITES, PEAK_RATE);
            long foundingId = awaitMirrorsAndWatches().getFoundingId();
            report.count("bytes of the first synchronization", datacenters.linkBytes());
            return foundingId;
        }

        private void grantToken() {
            if (plan.has(Mode.SECURE)) {
                SetGrantRequest grant = token.grant("*").toBuilder()
                        .setRules(
                                0,
                                Rule.newBuilder()
                                        .addVerbs(Verb.VERB_DISCOVER)
                                        .setService(MirrorWorkload.EXPORTED_PREFIX + '*'))
                        .build();
                any(west.calls())
                        .call(AccessServiceGrpc.getSetGrantMethod(), grant, DEADLINE)
                        .join();
            }
        }

        /** Cuts the link until all mirrors are stale, restarts a local node meanwhile, and checks that healing needs no snapshot. */
        private void partition(long snapshotBytes) {
            progress("cutting the link");
            datacenters.cutLink();
            long bytesBefore = datacenters.linkBytes();
            long cutNanos = history.nanos();
            load.write(WRITES_DURING_PARTITION, RATE);
            await(
                    "every mirror to be stale",
                    () -> load.allMirrors(read -> read.getHeader().getStale()));

            String victim = any(east.nodes());
            progress("restarting " + victim + " of east during the partition");
            uptimes.add(new MirrorChecker.Uptime(victim, cutNanos, history.nanos()));
            east.process(victim).kill();
            await("a read of the killed node to fail", () -> !load.mirror(victim, read -> true));
            east.restart(victim);
            east.awaitHealthy("during the partition");
            await("the restarted node to serve its mirror", () -> load.mirror(victim, read -> true));
            long restartedNanos = history.nanos();
            if (!load.mirror(victim, read -> read.getHeader().getAgeUnknown())) {
                report.violated(
                        "MirrorSurvivesPartition", victim + " does not report an unknown age after its restart");
            }
            load.write(RATE, RATE);
            for (String node : east.nodes()) {
                uptimes.add(new MirrorChecker.Uptime(
                        node, node.equals(victim) ? restartedNanos : cutNanos, history.nanos()));
            }

            progress("healing the link");
            datacenters.healLink();
            long healedNanos = System.nanoTime();
            awaitMirrorsAndWatches();
            long bytes = datacenters.linkBytes() - bytesBefore;
            report.count(
                    "catch-up after the partition",
                    String.format(Locale.ROOT, "%.1f s, %d bytes", secondsSince(healedNanos), bytes));
            if (bytes >= snapshotBytes) {
                report.violated(
                        "MirrorSurvivesPartition",
                        "catching up took " + bytes + " bytes, which is as much as a snapshot");
            }
        }

        /** Writes to west as fast as the target rate allows, and returns the part of east's log that was written meanwhile. */
        private IdleLogChecker.Period writeAtPeakRate() {
            progress("writing " + PEAK_RATE + " changes per second to west");
            long startNanos = System.nanoTime();
            long fromIndex = localCommitIndex();
            long fromRevision = load.writeMarker().getRevision();
            long writingNanos = System.nanoTime();
            load.write(PEAK_WRITES, PEAK_RATE);
            double seconds = secondsSince(writingNanos);
            long changes = awaitMirrorsAndWatches().getRevision() - fromRevision;
            report.count(
                    "remote changes at peak load",
                    String.format(Locale.ROOT, "%d, %.0f per second", changes, changes / seconds));
            return new IdleLogChecker.Period(
                    fromIndex, localCommitIndex(), Duration.ofNanos(System.nanoTime() - startNanos));
        }

        private long localCommitIndex() {
            return east.nodes().stream()
                    .mapToLong(node -> east.cluster().status(node).getCommitIndex())
                    .max()
                    .orElseThrow();
        }

        /** Kills one node of each cluster in each round, under load. In every second round, the link is cut while they restart. */
        private void killNodes() {
            List<String> local = SeededShuffle.shuffled(east.nodes(), random);
            List<String> remote = SeededShuffle.shuffled(west.nodes(), random);
            LoadDriver writers = load.startWriting(RATE);
            onClose(writers::stop);
            try (writers) {
                for (int round = 0; round < kills; round++) {
                    String inEast = local.get(round % local.size());
                    String inWest = round == 0
                            ? west.poller().leader().orElse(remote.get(0))
                            : remote.get(round % remote.size());
                    boolean cut = round % 2 == 1;
                    progress("killing " + inEast + " of east and " + inWest + " of west"
                            + (cut ? ", and cutting the link" : ""));
                    west.process(inWest).kill();
                    Polling.sleep(Duration.ofMillis(random.nextInt(1_000)));
                    if (cut) {
                        datacenters.cutLink();
                    }
                    east.process(inEast).kill();
                    await("a read of the killed node to fail", () -> !load.mirror(inEast, read -> true));
                    west.restart(inWest);
                    east.restart(inEast);
                    east.cluster().status(inEast);
                    if (cut) {
                        datacenters.healLink();
                    }
                    west.cluster().status(inWest);
                    awaitMirrorsAndWatches();
                }
            }
            report.count("kills in each cluster", kills);
        }

        /** Replaces west with an empty cluster, waits until the mirrors have dropped its old instances, and returns its old log. */
        private ExportedLog wipeRemote() throws IOException {
            progress("wiping west");
            load.registerRetained(RETAINED_TTL);
            awaitMirrorsAndWatches();
            load.stopWatches();
            ExportedLog log = stopAndExportLog(west);
            west.nodes().forEach(west.cluster()::wipe);
            west.nodes().forEach(west::restart);
            west.nodes().forEach(west.cluster()::status);
            west.cluster().authorizeLoad(); // waits until the new cluster supports grants
            grantToken();
            awaitMirrors();
            progress("the mirrors follow the new cluster");
            await("the retained instances to be removed", () -> load.allMirrors(read -> read.getInstancesCount() == 0));
            return log;
        }

        /** Stops a cluster, and exports the log of its leader, which has every committed entry. */
        private ExportedLog stopAndExportLog(MonitoredCluster cluster) throws IOException {
            String[] leader = new String[1];
            await("a leader", () -> {
                leader[0] = cluster.poller().leader().orElse("");
                return !leader[0].isEmpty();
            });
            cluster.cluster().close();
            Path file = plan.directory().resolve(cluster.cluster().id() + CheckHistoryCommand.LOG_SUFFIX);
            int exitCode = cluster.cluster().exportLog(leader[0], file);
            if (exitCode != 0) {
                throw new IllegalStateException(
                        "the log of " + leader[0] + " cannot be exported: exit code " + exitCode);
            }
            return ExportedLog.read(file);
        }

        /** Writes to west, waits until every mirror is fresh and has that write, and returns the write's header. */
        private ResponseHeader awaitMirrors() {
            ResponseHeader written = load.writeMarker();
            await(
                    "every mirror to be fresh and to reach revision " + written.getRevision(),
                    () -> load.allMirrors(read -> !read.getHeader().getStale()
                            && read.getHeader().getFoundingId() == written.getFoundingId()
                            && read.getHeader().getRevision() >= written.getRevision()));
            return written;
        }

        private ResponseHeader awaitMirrorsAndWatches() {
            ResponseHeader written = awaitMirrors();
            await(
                    "every watch to reach revision " + written.getRevision(),
                    () -> load.allWatchesReached(written.getRevision()));
            return written;
        }

        /** Waits for a condition. On timeout, ends the run with the state of the links on each local node. */
        private void await(String what, BooleanSupplier condition) {
            if (!Polling.until(condition)) {
                List<String> links =
                        east.calls().stream().map(this::describeLinks).toList();
                throw new IllegalStateException("timed out waiting for " + what + "; the links are " + links);
            }
        }

        private String describeLinks(SingleNodeClient node) {
            return node.call(
                            FederationServiceGrpc.getListRemotesMethod(),
                            ListRemotesRequest.getDefaultInstance(),
                            DEADLINE)
                    .handle((response, failure) -> failure != null
                            ? GrpcErrorDetailsReader.reason(failure)
                            : response.getRemotesList().stream()
                                    .map(RemoteStatus::getMirrorsList)
                                    .toList())
                    .thenApply(state -> (node.node() + ": " + state).replaceAll("\\s+", " "))
                    .join();
        }
    }
}
