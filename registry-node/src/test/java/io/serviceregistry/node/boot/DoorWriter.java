package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.Map;

/** Registers the same instance through each protocol, takes it out of service, and deregisters it. */
enum DoorWriter {
    GRPC,
    REST,
    SMALL,
    EUREKA,
    CONSUL;

    private static final String ADDRESS = "http://10.0.0.7:8080";
    private static final String NATIVE = """
            {"instance": {"key": {"service": "%s", "instance_id": "http://10.0.0.7:8080"}, "status": "REPORTED_STATUS_%s",
            "endpoints": [{"uri": "http://10.0.0.7:8080"}], "zone": "eu-1a", "tags": ["blue"], "weight": 300,
            "metadata": {"version": "2"}, "lease": {"ttl_millis": 600000}}}""";
    private static final String OF_SMALL = """
            {"service": "%s", "address": "http://10.0.0.7:8080", "tags": ["blue"], "weight": 300,
            "metadata": {"version": "2"}, "ttl_seconds": 600}""";
    private static final String OF_EUREKA = """
            {"instance": {"app": "%s", "instanceId": "i1", "hostName": "10.0.0.7", "ipAddr": "10.0.0.7", "status": "UP",
            "port": {"$": 8080, "@enabled": "true"}, "leaseInfo": {"durationInSecs": 600},
            "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
            "metadata": {"zone": "eu-1a", "tags": "blue", "weight": "3", "version": "2"}}}""";
    private static final String OF_CONSUL = """
            {"Name": "%s", "Address": "10.0.0.7", "Port": 8080, "Tags": ["blue"],
            "Weights": {"Passing": 3, "Warning": 1}, "Meta": {"zone": "eu-1a", "version": "2"}}""";

    /** Returns the attributes that this protocol registers for the instance, in the registry's own model. */
    Map<String, String> facts() {
        Map<String, String> facts =
                new HashMap<>(Map.of("address", "10.0.0.7:8080", "tag", "blue", "weight", "300", "version", "2"));
        facts.put("zone", this == SMALL ? "" : "eu-1a");
        return facts;
    }

    void register(DoorsOfNode at, String service) throws Exception {
        switch (this) {
            case GRPC, REST -> registerNatively(at, service, "UP");
            case SMALL -> write(at, "POST", "/register", OF_SMALL.formatted(service));
            case EUREKA -> write(at, "POST", "/eureka/apps/" + service, OF_EUREKA.formatted(service));
            case CONSUL -> write(at, "PUT", "/v1/agent/service/register", OF_CONSUL.formatted(service));
        }
    }

    void setInService(DoorsOfNode at, String service, boolean in) throws Exception {
        String status = in ? "UP" : "OUT_OF_SERVICE";
        String method = in ? "DELETE" : "PUT";
        switch (this) {
            case GRPC, REST -> registerNatively(at, service, status);
            // The simple HTTP API cannot set a status, so this uses a status override.
            case SMALL ->
                write(at, method, DoorsOfNode.rest(service) + "/override", in ? "" : "{\"status\": \"DOWN\"}");
            case EUREKA -> write(at, method, "/eureka/apps/" + service + "/i1/status?value=" + status, "");
            case CONSUL -> write(at, "PUT", "/v1/agent/service/maintenance/" + service + "?enable=" + !in, "");
        }
    }

    void deregister(DoorsOfNode at, String service) throws Exception {
        switch (this) {
            case GRPC -> new ClientDoor.Grpc(at.nodes()).deregister(at.node(), service, ADDRESS);
            case REST -> new ClientDoor.Rest(at.http()).deregister(at.node(), service, ADDRESS);
            case SMALL -> new ClientDoor.Small(at.http()).deregister(at.node(), service, ADDRESS);
            case EUREKA -> write(at, "DELETE", "/eureka/apps/" + service + "/i1", "");
            case CONSUL -> write(at, "PUT", "/v1/agent/service/deregister/" + service, "");
        }
    }

    private void registerNatively(DoorsOfNode at, String service, String status) throws Exception {
        String json = NATIVE.formatted(service, status);
        if (this == GRPC) {
            RegisterRequest.Builder request = RegisterRequest.newBuilder();
            JsonFormat.parser().merge(json, request);
            at.nodes().registration(at.node()).register(request.build());
        } else {
            write(at, "POST", DoorsOfNode.rest(service) + "/instances", json);
        }
    }

    private static void write(DoorsOfNode at, String method, String path, String body) throws Exception {
        HttpResponse<String> answer = at.http().send(method, at.node(), path, body);
        assertThat(answer.statusCode())
                .as("%s %s: %s", method, path, answer.body())
                .isIn(200, 204);
    }
}
