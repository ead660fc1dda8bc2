package io.serviceregistry.cli.agent.consul.upstream;

/**
 * The identity with which a request is sent to the registry.
 *
 * @param token the token of a caller or a definition; empty for an anonymous caller
 * @param ofAgent true to use the agent's own token and client certificate instead
 */
public record ConsulCredential(String token, boolean ofAgent) {
    public static final ConsulCredential AGENT = new ConsulCredential("", true);

    public static ConsulCredential ofCaller(String token) {
        return new ConsulCredential(token, false);
    }

    /** Returns the credential for a definition in a file: its own token if it has one, otherwise the agent's. */
    public static ConsulCredential ofDefinition(String token) {
        return token.isEmpty() ? AGENT : ofCaller(token);
    }

    /** Returns a description that omits the token. */
    @Override
    public String toString() {
        return ofAgent ? "the agent" : "a caller";
    }
}
