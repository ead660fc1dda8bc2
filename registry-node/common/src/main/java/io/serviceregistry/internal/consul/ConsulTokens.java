package io.serviceregistry.internal.consul;

import java.util.regex.Pattern;

/** Tells the registry's credentials from Consul's own tokens, which callers of the Consul API send in the same places. */
public final class ConsulTokens {
    private static final Pattern REGISTRY_SECRET = Pattern.compile("[0-9a-fA-F]{64}");

    /** Matches a JWT, whose header is a JSON object in Base64. Consul's own tokens are UUIDs, unless an operator chose the text. */
    private static final Pattern JWT = Pattern.compile("ey[\\w-]+\\.[\\w-]*\\.");

    private ConsulTokens() {}

    /** Returns true if the text contains a registry token, or is a JWT. */
    public static boolean isRegistryCredential(String token) {
        return (token.contains("reg_") && REGISTRY_SECRET.matcher(token).find())
                || JWT.matcher(token).lookingAt();
    }
}
