package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The requests with which one instance stays registered through an HTTP API.
 *
 * @param heartbeat creates the heartbeat from the body of the response to the registration
 */
record HeartbeatRequests(Request registration, Function<String, Request> heartbeat) {
    private static final Pattern LEASE_ID = Pattern.compile("\"lease_id\":\\s*\"(\\d+)\"");

    static HeartbeatRequests rest(InstanceNameGenerator.Name name) {
        String body = """
                {"instance": {"key": {"instance_id": "%s"}, "endpoints": [{"uri": "http://%s:8080"}],
                "lease": {"ttl_millis": %s}}}""".formatted(name.id(), address(name), FleetClient.TTL.toMillis());
        String path = "/v1/namespaces/default/services/" + name.service() + "/instances";
        return new HeartbeatRequests(new Request("POST", path, body), response -> {
            String leaseId = LEASE_ID.matcher(response)
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1);
            return new Request("POST", "/v1/leases:renew", "{\"lease_ids\": [" + leaseId + "]}");
        });
    }

    static HeartbeatRequests eureka(InstanceNameGenerator.Name name) {
        String app = name.service().toUpperCase(Locale.ROOT);
        String body = """
                {"instance": {"instanceId": "%1$s", "app": "%2$s", "hostName": "%3$s", "ipAddr": "%3$s", "status": "UP",
                "port": {"$": 8080, "@enabled": "true"}, "dataCenterInfo": {"name": "MyOwn"},
                "leaseInfo": {"durationInSecs": %4$s}}}""".formatted(name.id(), app, address(name), FleetClient.TTL.toSeconds());
        String path = "/eureka/apps/" + app;
        return new HeartbeatRequests(
                new Request("POST", path, body),
                response -> new Request("PUT", path + '/' + name.id() + "?status=UP", ""));
    }

    static HeartbeatRequests consul(InstanceNameGenerator.Name name) {
        String body = """
                {"ID": "%s", "Name": "%s", "Address": "%s", "Port": 8080,
                "Check": {"TTL": "%ss", "Status": "passing"}}""".formatted(name.id(), name.service(), address(name), FleetClient.TTL.toSeconds());
        return new HeartbeatRequests(
                new Request("PUT", "/v1/agent/service/register", body),
                response -> new Request("PUT", "/v1/agent/check/pass/service:" + name.id(), ""));
    }

    private static String address(InstanceNameGenerator.Name name) {
        return BenchmarkInstanceData.address(name.number());
    }
}
