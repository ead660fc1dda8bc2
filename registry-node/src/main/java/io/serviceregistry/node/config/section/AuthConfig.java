package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ProxyProtocolSources;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TrustedProxies;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Authentication and access control settings of a node.
 *
 * @param enforced true if the node enforces access control from its first request, and enables it for the whole cluster when it is the leader
 */
public record AuthConfig(
        boolean enforced,
        Optional<Path> operators,
        TrustedProxies proxies,
        ProxyProtocolSources proxyProtocolSources,
        List<JwtConfig> jwtIssuers) {
    public static final String MODE = "auth.mode";
    public static final String OPERATORS = "auth.operators";

    private enum Mode {
        OPEN,
        CLOSED
    }

    public AuthConfig {
        if (enforced && operators.isEmpty()) {
            throw new ConfigException(
                    OPERATORS,
                    OPERATORS + " is missing, and auth.mode is closed: every request would be rejected (create the file"
                            + " with registryctl token new)");
        }
    }

    public static AuthConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("auth", "Authentication and access control", """
                See [Security](../operations/security.md).""");
        return new AuthConfig(
                section.choice(MODE, Mode.OPEN, """
                        `closed` enforces access control: callers need permissions. It requires `auth.operators`.
                        If the leader has this value, the whole cluster enforces
                        access control. To
                        [stop enforcing access control](../operations/security.md#enable-tls-and-access-control-without-downtime), remove
                        the value from all nodes, and then run `registryctl access open`.""") == Mode.CLOSED,
                section.file(OPERATORS, """
                        A file of operator tokens: each line has a name and the SHA-256 of a token. These tokens have all permissions on
                        this node. The file is reloaded every `tls.reload-every`."""),
                TrustedProxies.parse(section.list(TrustedProxies.KEY, "", """
                        IP addresses or CIDR blocks of load balancers, such as `[10.0.0.5, 10.1.0.0/24]`. Their `X-Forwarded-For` header
                        identifies the caller for Consul node names, rate limits and the audit log, over HTTP and gRPC. Each listed load
                        balancer must set or append the header in every request.""")),
                ProxyProtocolSources.parse(section.list(ProxyProtocolSources.KEY, "", """
                        IP addresses or CIDR blocks of TCP load balancers that send a
                        [PROXY protocol header](../operations/load-balancer.md#the-callers-address), version 1 or 2, to the client ports. The header
                        identifies the caller for Consul node names, connection and rate limits, consumers and the audit log. Each listed
                        load balancer must send it on every connection that it forwards. A header from another address is rejected.""")),
                JwtConfig.read(section, values));
    }
}
