package io.serviceregistry.node.consul;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;

/**
 * Port to the Consul at the other end of the bridge. Called by the bridge's thread alone; may block, for a bounded time. Paths are those
 * below {@code /v1/}. An {@link IOException} means that Consul is away; a {@link Refusal}, that it has answered with an error.
 */
interface RemoteAgent {
    /** An answer and its {@code X-Consul-Index}. */
    record Answer(JsonNode json, String index) {}

    Answer get(String path) throws IOException;

    void put(String path, JsonNode body) throws IOException;
}
