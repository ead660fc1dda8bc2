package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.benchmark.LoadDurationOptions;
import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.cluster.RaftRoleSnapshot;
import io.serviceregistry.bench.cluster.RaftRoleSnapshot.Node;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code registry-bench kubernetes}: measures the time from a pod's readiness until the registry's watches report its instance. */
@Command(
        name = "kubernetes",
        description = {
            "Starts three nodes, a Kubernetes control plane and the Kubernetes bridge. Makes pods ready at a fixed rate, and"
                    + " measures the time from each status update until a watch on each node reports the instance.",
            "",
            "Install the control plane first, with `.ci/kubernetes/control-plane install`."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:success", "1:a watch missed or repeated an event, or the run failed", "2:usage error"})
public final class KubernetesBenchmarkCommand extends BenchmarkCommand {
    private static final String CLUSTER = "bench";
    private static final String NAMESPACE = "default";
    private static final int MAX_ENDPOINTS = 150_000; // The most pods that Kubernetes supports.
    private static final int MAX_IN_FLIGHT = 64;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250); // Polling adds load to the nodes.
    private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(30);
    private static final double MIB = 1 << 20;

    @Option(names = "--endpoints", description = "Number of pods.")
    private int endpoints = 5_000;

    @Option(names = "--services", description = "Number of Services that share the pods.")
    private int services = 50;

    @Option(
            names = "--rate",
            description = "Pods that become ready per second. Kubernetes writes at most 20 EndpointSlices per second.")
    private double rate = 10;

    @Mixin
    private LoadDurationOptions phases = new LoadDurationOptions(10, 30);

    private final ResultTable table = ResultTable.ofMeasurements();
    private final VisibilityErrorCollector errors = new VisibilityErrorCollector();

    @Override
    public Integer call() throws IOException {
        require(endpoints >= 1 && endpoints <= MAX_ENDPOINTS, "--endpoints must be from 1 to " + MAX_ENDPOINTS);
        require(services >= 1 && services <= endpoints, "--services must be from 1 to the number of endpoints");
        long changes = changesIn(phases.get().total());
        require(
                changes > changesIn(phases.get().warmUp()) && changes <= endpoints,
                "each pod becomes ready once, so --rate must select from 1 to --endpoints pods during the run");
        print(environment().text());
        println(endpoints + " pods in " + services + " Services");
        try (var kubernetes =
                new KubernetesControlPlane(checkout, runDirectory().resolve("kubernetes"))) {
            kubernetes.startApiServer();
            SimulatedPods pods = new SimulatedPods(kubernetes, endpoints, services);
            pods.create(changes);
            kubernetes.startControllers();
            RegistryCluster cluster = newCluster(3, node(), "");
            return runOn(cluster, () -> run(cluster, pods, changes));
        }
    }

    private boolean run(RegistryCluster cluster, SimulatedPods pods, long changes) {
        long startNanos = System.nanoTime();
        try (ServerProcess bridge = startBridge(cluster, pods.kubernetes())) {
            awaitInstances(cluster, bridge);
            table.row("from the start of the bridge until all are registered", "s", secondsSince(startNanos));
            long cpuMicros = ProcessCpu.micros(bridge.pid());
            measure(RaftRoleSnapshot.await(cluster.addresses()).nodes(), pods, changes);
            table.row("bridge: CPU per change", "ms", (ProcessCpu.micros(bridge.pid()) - cpuMicros) / 1e3 / changes);
            table.row("bridge: resident memory", "MiB", bridge.residentBytes() / MIB);
        }
        print(table);
        print(ResultTable.formatFailures(errors.failures()));
        errors.violations().forEach(this::println);
        return errors.failures().isEmpty() && errors.violations().isEmpty();
    }

    private ServerProcess startBridge(RegistryCluster cluster, KubernetesControlPlane kubernetes) {
        List<String> command = List.of(
                checkout.resolve("registry-cli/bin/registryctl").toString(),
                "--address=" + String.join(",", cluster.addresses()),
                "kubernetes",
                "--cluster=" + CLUSTER,
                "--kube-api=" + kubernetes.url(),
                "--kube-ca=" + kubernetes.caFile(),
                "--kube-token-file=" + kubernetes.tokenFile());
        return ServerProcess.start(
                "the bridge", command, runDirectory(), runDirectory().resolve("bridge.log"));
    }

    private void awaitInstances(RegistryCluster cluster, ServerProcess bridge) {
        try (RegistryClient client = cluster.client().build()) {
            Polling.await(endpoints + " instances", Polling.TIMEOUT, POLL_INTERVAL, () -> {
                bridge.requireAlive();
                return endpoints
                        == client.allServices(ServicesQuery.of(NAMESPACE))
                                .filter(service -> service.service().startsWith("service-"))
                                .mapToInt(ServiceSummary::total)
                                .sum();
            });
        }
    }

    /** Latencies start when the status update is sent, so they include the API server, etcd and the EndpointSlice controller. */
    private void measure(List<Node> nodes, SimulatedPods pods, long changes) {
        LatencyHistogram inSlice = new LatencyHistogram("ready until in an EndpointSlice (Kubernetes alone)");
        LatencyHistogram discoverable = new LatencyHistogram("ready until discoverable");
        Map<String, Long> notInSliceSince = new ConcurrentHashMap<>();
        pods.watchReadyEndpoints((pod, atNanos) -> {
            Long sentNanos = notInSliceSince.remove(pod);
            if (sentNanos != null) {
                inSlice.record(atNanos - sentNanos);
            }
        });
        var joined = new WatchEventTracker("joined", Collections.nCopies(nodes.size(), discoverable), errors);
        var left = new WatchEventTracker("left", List.of(), errors);
        long warmUpChanges = changesIn(phases.get().warmUp());
        try (PerNodeWatches watches = new PerNodeWatches(nodes, NAMESPACE, joined, left)) {
            List<SimulatedLoadClient> kubelets = SimulatedLoadClient.copies(MAX_IN_FLIGHT, call -> {
                String pod = SimulatedPods.name(call.number());
                String instanceId = CLUSTER + '/' + NAMESPACE + '/' + pod;
                boolean measured = call.number() >= warmUpChanges;
                long sentNanos = System.nanoTime();
                joined.expect(instanceId, sentNanos, measured);
                if (measured) {
                    notInSliceSince.put(pod, sentNanos);
                }
                return errors.track(joined.forgetIfFailed(instanceId, pods.reportStatus(call.number(), true)));
            });
            LoadDriver.runCalls(kubelets, rate, changes);
            Polling.until(EVENT_TIMEOUT, () -> joined.allReceived() && notInSliceSince.isEmpty());
            VisibilityBenchmark.reportMissingEvents(nodes, joined, watches.closeReasons(), errors);
        }
        notInSliceSince.keySet().forEach(pod -> errors.addFailure("NOT_SEEN_IN_AN_ENDPOINT_SLICE"));
        table.row("pods measured", "", changes - warmUpChanges);
        inSlice.addTo(table);
        discoverable.addTo(table);
    }

    private long changesIn(Duration time) {
        return Math.round(rate * time.toMillis() / 1e3);
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
