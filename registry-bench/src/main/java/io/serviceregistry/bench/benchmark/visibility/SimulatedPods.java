package io.serviceregistry.bench.benchmark.visibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.testkit.Unchecked;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * Numbered pods in the namespace {@code default}, assigned round-robin to Services that are annotated for the Kubernetes bridge. No container
 * runs: this class reports the status of the pods, as a kubelet would, and nothing connects to their addresses. Thread-safe.
 */
record SimulatedPods(KubernetesControlPlane kubernetes, int pods, int services) {
    private static final String NAMESPACE = "/api/v1/namespaces/default";
    private static final int MAX_IN_FLIGHT = 16;
    private static final ObjectMapper JSON = new ObjectMapper();

    static String name(long pod) {
        return "pod-" + pod;
    }

    /** Creates the pods and Services. The first {@code unready} pods are running but not ready, and the others are ready. */
    void create(long unready) {
        kubernetes.create("/api/v1/nodes", "{\"metadata\":{\"name\":\"node\"}}").join();
        preload(pods, pod -> createPod(pod).thenCompose(created -> reportStatus(pod, pod >= unready)));
        preload(services, this::createService);
    }

    CompletableFuture<?> reportStatus(long pod, boolean ready) {
        String ip = "10.%d.%d.%d".formatted(128 + (pod >> 16), (pod >> 8) & 255, pod & 255);
        return kubernetes.patch(
                NAMESPACE + "/pods/" + name(pod) + "/status", """
                {"status": {"phase": "Running", "podIP": "%s", "podIPs": [{"ip": "%s"}],
                            "conditions": [{"type": "Ready", "status": "%s"}]}}
                """.formatted(ip, ip, ready ? "True" : "False"));
    }

    /**
     * Watches the EndpointSlices on a new thread until the API server stops. For each update of a slice, passes the name of every ready pod
     * in it and the monotonic time of the event's arrival to the listener.
     */
    void watchReadyEndpoints(ObjLongConsumer<String> listener) {
        Stream<String> events = kubernetes.watch("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices");
        Runnable reader = () -> {
            try (events) {
                events.forEach(event -> reportReadyEndpoints(event, listener));
            } catch (UncheckedIOException e) {
                // The API server was stopped at the end of the run.
            }
        };
        DaemonThreadFactories.named("slice-watch").newThread(reader).start();
    }

    private static void reportReadyEndpoints(String event, ObjLongConsumer<String> listener) {
        long atNanos = System.nanoTime();
        for (JsonNode endpoint : Unchecked.get(() -> JSON.readTree(event)).at("/object/endpoints")) {
            if (endpoint.at("/conditions/ready").asBoolean()) {
                listener.accept(endpoint.at("/targetRef/name").asText(), atNanos);
            }
        }
    }

    private CompletableFuture<?> createPod(long pod) {
        return kubernetes.create(NAMESPACE + "/pods", """
                {"metadata": {"name": "%s", "labels": {"app": "service-%d"}},
                 "spec": {"nodeName": "node", "containers": [{"name": "app", "image": "none"}]}}
                """.formatted(name(pod), pod % services));
    }

    private CompletableFuture<?> createService(long service) {
        return kubernetes.create(NAMESPACE + "/services", """
                {"metadata": {"name": "service-%d", "annotations": {"serviceregistry.io/import": "true"}},
                 "spec": {"selector": {"app": "service-%d"}, "ports": [{"name": "http", "port": 8080}]}}
                """.formatted(service, service));
    }

    private static void preload(int count, LongFunction<CompletableFuture<?>> request) {
        LoadDriver.preload(SimulatedLoadClient.copies(MAX_IN_FLIGHT, call -> request.apply(call.number())), count);
    }
}
