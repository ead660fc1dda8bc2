package io.serviceregistry.node.sync.consul;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import java.io.IOException;

/**
 * A client for the real Consul that the bridge synchronizes with. Called only by the bridge's thread; may block for a bounded time. Paths
 * are relative to {@code /v1/}. Throws {@link IOException} if Consul is unreachable, and {@link ConsulApiException} if it returns an error.
 */
public interface ConsulAgentClient {
    /** The body of a Consul response and its {@code X-Consul-Index} header. */
    record Response(JsonNode json, String index) {}

    Response get(String path) throws IOException;

    void put(String path, JsonNode body) throws IOException;
}
