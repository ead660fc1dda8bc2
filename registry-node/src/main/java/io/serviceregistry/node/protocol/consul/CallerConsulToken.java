package io.serviceregistry.node.protocol.consul;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import io.serviceregistry.internal.consul.ConsulTokens;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the token that a caller has for the bridged Consul. */
final class CallerConsulToken {
    private static final String BEARER = "Bearer ";

    private static final Pattern HEADER_VALUE = Pattern.compile("[ -~]*");

    private CallerConsulToken() {}

    /**
     * Returns the token of a request, in Consul's order of precedence, or an empty string if it has none. A registry token or a JWT counts
     * as none, because it is a secret that Consul must not learn.
     */
    static String of(ConsulRequest call) {
        RequestHeaders headers = call.request().headers();
        String authorization = headers.get(HttpHeaderNames.AUTHORIZATION, "");
        String bearer = authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? authorization.substring(BEARER.length())
                : "";
        String token = Stream.of(call.parameter("token"), headers.get("x-consul-token", ""), bearer)
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
        if (!HEADER_VALUE.matcher(token).matches()) {
            throw new ConsulApiException(403, "ACL not found");
        }
        return ConsulTokens.isRegistryCredential(token) ? "" : token;
    }
}
