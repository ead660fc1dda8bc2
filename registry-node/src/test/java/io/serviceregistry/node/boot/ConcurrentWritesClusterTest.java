package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.Shared;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;

/** Tests that two concurrent Consul or Eureka read-modify-write requests for one instance, on different nodes, lose no update. */
class ConcurrentWritesClusterTest {
    private static final int ROUNDS = 10;

    private record Call(String method, String path, String body) {}

    private final ExecutorService callers = Executors.newFixedThreadPool(2);
    private final ClusterHttpClient http;

    ConcurrentWritesClusterTest(@Shared SharedCluster cluster) {
        http = new ClusterHttpClient(cluster.nodes());
    }

    @AfterEach
    void stopCallers() {
        callers.shutdownNow();
    }

    @RepeatedTest(ROUNDS)
    void keepsTwoConcurrentlyAddedChecks(RepetitionInfo round) throws Exception {
        String service = registeredInConsul("two-checks-" + round.getCurrentRepetition());

        assertThat(concurrently(addCheck(service, "first"), addCheck(service, "second")))
                .containsExactly(200, 200);

        assertThat(instances(service)).contains(service + "-first", service + "-second");
    }

    @RepeatedTest(ROUNDS)
    void anAddedCheckDoesNotBringADeregisteredServiceBack(RepetitionInfo round) throws Exception {
        String service = registeredInConsul("deregistered-" + round.getCurrentRepetition());
        Call deregister = new Call(
                "PUT", "/v1/catalog/deregister", "{\"Node\": \"racing\", \"ServiceID\": \"%s\"}".formatted(service));

        assertThat(concurrently(deregister, addCheck(service, "first")).get(0)).isEqualTo(200);

        assertThat(instances(service)).isEqualTo("[]");
    }

    @RepeatedTest(ROUNDS)
    void aNewZoneDoesNotUndoAnEurekaStatusOverride(RepetitionInfo round) throws Exception {
        String service = "overridden-" + round.getCurrentRepetition();
        String app = "/eureka/apps/" + service;
        assertThat(http.status("POST", "n1", app, """
                {"instance": {"instanceId": "i", "app": "%s", "hostName": "h", "ipAddr": "10.0.0.1",
                  "dataCenterInfo": {"name": "MyOwn"}, "leaseInfo": {"durationInSecs": 3600}}}""".formatted(service))).isEqualTo(204);

        assertThat(concurrently(
                        new Call("PUT", app + "/i/status?value=OUT_OF_SERVICE", ""),
                        new Call("PUT", app + "/i/metadata?zone=north", "")))
                .containsExactly(200, 200);

        assertThat(instances(service)).contains("EFFECTIVE_STATUS_OUT_OF_SERVICE", "\"zone\":\"north\"");
    }

    private String registeredInConsul(String service) throws Exception {
        http.ok("PUT", "n1", "/v1/catalog/register", """
                {"Node": "racing", "Address": "10.0.0.1", "Service": {"Service": "%s", "Port": 80}}""".formatted(service));
        return service;
    }

    private static Call addCheck(String service, String name) {
        return new Call("PUT", "/v1/catalog/register", """
                {"Node": "racing", "Check": {"ServiceID": "%1$s", "CheckID": "%1$s-%2$s", "Output": "%1$s-%2$s", "Status": "passing"}}""".formatted(service, name));
    }

    /** Sends the first request to n2 and the second to n3 concurrently, and returns their HTTP status codes. */
    private List<Integer> concurrently(Call... calls) throws Exception {
        CyclicBarrier start = new CyclicBarrier(calls.length);
        List<Future<Integer>> statuses = callers.invokeAll(IntStream.range(0, calls.length)
                .<Callable<Integer>>mapToObj(i -> () -> {
                    start.await();
                    return http.status(calls[i].method(), "n" + (i + 2), calls[i].path(), calls[i].body());
                })
                .toList());
        return List.of(statuses.get(0).get(), statuses.get(1).get());
    }

    private String instances(String service) throws Exception {
        return http.ok("GET", "n1", "/v1/namespaces/default/services/" + service + "/instances?filter=all", "")
                .get("instances")
                .toString();
    }
}
