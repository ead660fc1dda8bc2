package io.serviceregistry.cli.agent.consul;

import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;

/** Ends the handling of a request to the agent's Consul API with an error response. */
public final class ConsulRequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    public ConsulRequestException(int status, String text) {
        super(text, null, false, false);
        this.status = status;
    }

    static ConsulRequestException unknown(String kind, String id) {
        return new ConsulRequestException(
                404,
                "Unknown %s ID \"%s\". Ensure that the %s ID is passed, not the %s name."
                        .formatted(kind, id, kind, kind));
    }

    public ConsulReply toReply() {
        return new ConsulReply(status, String.valueOf(getMessage()));
    }
}
