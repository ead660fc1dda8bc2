package io.serviceregistry.node.boot;

import com.fasterxml.jackson.databind.JsonNode;

/** The gRPC, HTTP and DNS endpoints of one node of a test cluster. */
record NodeEndpoints(InProcessCluster nodes, ClusterHttpClient http, String node, int dnsPort) {
    static String rest(String service) {
        return "/v1/namespaces/default/services/" + service;
    }

    JsonNode json(String path) throws Exception {
        return http.ok("GET", node, path, "");
    }
}
