package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.Map;

/** Registers the same instance through each protocol, takes it out of service, and deregisters it. */
enum ProtocolWriter {
    GRPC,
    REST,
    SIMPLE_HTTP,
    EUREKA,
    CONSUL;

    private static final String ADDRESS = "http://10.0.0.7:8080";
    private static final String NATIVE_BODY = """
            {"instance": {"key": {"service": "%s", "instance_id": "http://10.0.0.7:8080"}, "status": "REPORTED_STATUS_%s",
            "endpoints": [{"uri": "http://10.0.0.7:8080"}], "zone": "eu-1a", "tags": ["blue"], "weight": 300,
            "metadata": {"version": "2"}, "lease": {"ttl_millis": 600000}}}""";
    private static final String SIMPLE_HTTP_BODY = """
            {"service": "%s", "address": "http://10.0.0.7:8080", "tags": ["blue"], "weight": 300,
            "metadata": {"version": "2"}, "ttl_seconds": 600}""";
    private static final String EUREKA_BODY = """
            {"instance": {"app": "%s", "instanceId": "i1", "hostName": "10.0.0.7", "ipAddr": "10.0.0.7", "status": "UP",
            "port": {"$": 8080, "@enabled": "true"}, "leaseInfo": {"durationInSecs": 600},
            "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
            "metadata": {"zone": "eu-1a", "tags": "blue", "weight": "3", "version": "2"}}}""";
    private static final String CONSUL_BODY = """
            {"Name": "%s", "Address": "10.0.0.7", "Port": 8080, "Tags": ["blue"],
            "Weights": {"Passing": 3, "Warning": 1}, "Meta": {"zone": "eu-1a", "version": "2"}}""";

    /** Returns the attributes that this protocol registers for the instance, in the registry's own model. */
    Map<String, String> attributes() {
        Map<String, String> attributes =
                new HashMap<>(Map.of("address", "10.0.0.7:8080", "tag", "blue", "weight", "300", "version", "2"));
        attributes.put("zone", this == SIMPLE_HTTP ? "" : "eu-1a");
        return attributes;
    }

    void register(NodeEndpoints target, String service) throws Exception {
        switch (this) {
            case GRPC, REST -> registerNatively(target, service, "UP");
            case SIMPLE_HTTP -> write(target, "POST", "/register", SIMPLE_HTTP_BODY.formatted(service));
            case EUREKA -> write(target, "POST", "/eureka/apps/" + service, EUREKA_BODY.formatted(service));
            case CONSUL -> write(target, "PUT", "/v1/agent/service/register", CONSUL_BODY.formatted(service));
        }
    }

    void setInService(NodeEndpoints target, String service, boolean in) throws Exception {
        String status = in ? "UP" : "OUT_OF_SERVICE";
        String method = in ? "DELETE" : "PUT";
        switch (this) {
            case GRPC, REST -> registerNatively(target, service, status);
            // The simple HTTP API cannot set a status, so this uses a status override.
            case SIMPLE_HTTP ->
                write(target, method, NodeEndpoints.rest(service) + "/override", in ? "" : "{\"status\": \"DOWN\"}");
            case EUREKA -> write(target, method, "/eureka/apps/" + service + "/i1/status?value=" + status, "");
            case CONSUL -> write(target, "PUT", "/v1/agent/service/maintenance/" + service + "?enable=" + !in, "");
        }
    }

    void deregister(NodeEndpoints target, String service) throws Exception {
        switch (this) {
            case GRPC -> new ProtocolClient.Grpc(target.nodes()).deregister(target.node(), service, ADDRESS);
            case REST -> new ProtocolClient.Rest(target.http()).deregister(target.node(), service, ADDRESS);
            case SIMPLE_HTTP ->
                new ProtocolClient.SimpleHttp(target.http()).deregister(target.node(), service, ADDRESS);
            case EUREKA -> write(target, "DELETE", "/eureka/apps/" + service + "/i1", "");
            case CONSUL -> write(target, "PUT", "/v1/agent/service/deregister/" + service, "");
        }
    }

    private void registerNatively(NodeEndpoints target, String service, String status) throws Exception {
        String json = NATIVE_BODY.formatted(service, status);
        if (this == GRPC) {
            RegisterRequest.Builder request = RegisterRequest.newBuilder();
            JsonFormat.parser().merge(json, request);
            target.nodes().registration(target.node()).register(request.build());
        } else {
            write(target, "POST", NodeEndpoints.rest(service) + "/instances", json);
        }
    }

    private static void write(NodeEndpoints target, String method, String path, String body) throws Exception {
        HttpResponse<String> response = target.http().send(method, target.node(), path, body);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isIn(200, 204);
    }
}
