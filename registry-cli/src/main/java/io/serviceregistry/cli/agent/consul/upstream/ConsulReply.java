package io.serviceregistry.cli.agent.consul.upstream;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.text.ConsulJson;
import java.util.Optional;

/** A complete response of the Consul API: JSON, one line of text for an error, or nothing. */
public record ConsulReply(int status, String body) {
    public static final ConsulReply OK = new ConsulReply(200, "");

    public boolean isOk() {
        return status == 200;
    }

    /** Returns true if the cluster did not decide on the request, so that a later attempt may succeed. */
    public boolean isUnavailable() {
        return status >= 500 || status == 429;
    }

    /** Returns the parsed body, or empty if the request failed or the body is not JSON. */
    public Optional<JsonNode> findJson() {
        try {
            return isOk()
                    ? Optional.of(ConsulJson.READER.readTree(body)).filter(JsonNode::isContainerNode)
                    : Optional.empty();
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }

    @Override
    public String toString() {
        return status + " " + body.strip();
    }
}
