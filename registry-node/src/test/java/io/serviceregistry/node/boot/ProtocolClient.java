package io.serviceregistry.node.boot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.StreamSupport;

/** A test client for one protocol, with the operations that all protocols support. An instance's id is its address. */
interface ProtocolClient {

    void register(String node, String service, String address) throws Exception;

    /** Returns the addresses of a service's instances, or an empty list if the service is unknown. */
    List<String> addresses(String node, String service) throws Exception;

    void deregister(String node, String service, String address) throws Exception;

    /** Returns one client each for gRPC, REST and the simple HTTP API. */
    static List<ProtocolClient> of(InProcessCluster nodes) {
        return List.of(
                new Grpc(nodes), new Rest(new ClusterHttpClient(nodes)), new SimpleHttp(new ClusterHttpClient(nodes)));
    }

    /** A client that uses the generated gRPC stubs. */
    record Grpc(InProcessCluster nodes) implements ProtocolClient {
        @Override
        public void register(String node, String service, String address) {
            InstanceSpec.Builder spec = InstanceSpec.newBuilder()
                    .setKey(key(service, address))
                    .addEndpoints(Endpoint.newBuilder().setUri(address))
                    .setLease(LeasePolicy.newBuilder().setTtlMillis(3_600_000));
            nodes.registration(node)
                    .register(RegisterRequest.newBuilder().setInstance(spec).build());
        }

        @Override
        public List<String> addresses(String node, String service) {
            return nodes
                    .discovery(node)
                    .discover(DiscoverRequest.newBuilder().setService(service).build())
                    .getInstancesList()
                    .stream()
                    .map(instance -> instance.getSpec().getEndpoints(0).getUri())
                    .toList();
        }

        @Override
        public void deregister(String node, String service, String address) {
            nodes.registration(node)
                    .deregister(DeregisterRequest.newBuilder()
                            .setKey(key(service, address))
                            .build());
        }

        private static InstanceKey key(String service, String address) {
            return InstanceKey.newBuilder()
                    .setService(service)
                    .setInstanceId(address)
                    .build();
        }

        @Override
        public String toString() {
            return "gRPC";
        }
    }

    /** A client of the REST API. */
    record Rest(ClusterHttpClient http) implements ProtocolClient {
        @Override
        public void register(String node, String service, String address) throws Exception {
            http.ok("POST", node, instances(service), """
                    {"instance": {"key": {"instance_id": "%s"}, "endpoints": [{"uri": "%s"}], "lease": {"ttl_millis": 3600000}}}""".formatted(address, address));
        }

        @Override
        public List<String> addresses(String node, String service) throws Exception {
            return texts(http.ok("GET", node, instances(service), "").get("instances"), "/spec/endpoints/0/uri");
        }

        @Override
        public void deregister(String node, String service, String address) throws Exception {
            String id = URLEncoder.encode(address, StandardCharsets.UTF_8);
            http.ok("DELETE", node, instances(service) + '/' + id, "");
        }

        private static String instances(String service) {
            return "/v1/namespaces/default/services/" + service + "/instances";
        }

        @Override
        public String toString() {
            return "REST";
        }
    }

    /** A client of the simple HTTP API. */
    record SimpleHttp(ClusterHttpClient http) implements ProtocolClient {
        @Override
        public void register(String node, String service, String address) throws Exception {
            http.ok("POST", node, "/register", """
                    {"service":"%s","address":"%s","ttl_seconds":3600}""".formatted(service, address));
        }

        @Override
        public List<String> addresses(String node, String service) throws Exception {
            HttpResponse<String> response = http.send("GET", node, "/discover/" + service, "");
            return response.statusCode() == 404
                    ? List.of()
                    : texts(new ObjectMapper().readTree(response.body()).get("instances"), "/address");
        }

        @Override
        public void deregister(String node, String service, String address) throws Exception {
            http.ok("POST", node, "/deregister", body(service, address));
        }

        private static String body(String service, String address) {
            return """
                    {"service":"%s","address":"%s"}""".formatted(service, address);
        }

        @Override
        public String toString() {
            return "small";
        }
    }

    private static List<String> texts(JsonNode list, String at) {
        return StreamSupport.stream(list.spliterator(), false)
                .map(each -> each.at(at).asText())
                .toList();
    }
}
