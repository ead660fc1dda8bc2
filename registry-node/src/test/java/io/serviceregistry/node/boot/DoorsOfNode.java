package io.serviceregistry.node.boot;

import com.fasterxml.jackson.databind.JsonNode;

/** Where the doors of one node are. */
record DoorsOfNode(NodesInOneJvm nodes, NodesHttp http, String node, int dnsPort) {
    static String rest(String service) {
        return "/v1/namespaces/default/services/" + service;
    }

    JsonNode json(String path) throws Exception {
        return http.ok("GET", node, path, "");
    }
}
