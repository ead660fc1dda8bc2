package io.serviceregistry.node.boot;

import io.serviceregistry.internal.CidrBlock;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.section.AuthConfig;
import io.serviceregistry.node.config.section.ConsulConfig;
import io.serviceregistry.node.config.section.EurekaConfig;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.ProxyProtocolSources;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.config.value.TrustedProxies;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rejects the start of a node that other machines can reach, or that has credentials, unless it requires TLS and enforces access control.
 * Neither protects without the other: without TLS, any program can use the peer and Raft ports. Also rejects settings that undo either.
 *
 * <p>The node does not switch the modes by itself, because one upgraded leader that enforces access control would lock out every client.
 */
final class SecurityCheck {
    private SecurityCheck() {}

    /** Throws unless the node is secure, needs no security, or has {@code insecure} set. May block to resolve host names. */
    static void require(NodeConfig config) throws StartException {
        if (!config.insecure()) {
            requireModes(config);
            requireListedProxies(TrustedProxies.KEY, config.proxies().networks());
            requireListedProxies(
                    ProxyProtocolSources.KEY,
                    config.auth().proxyProtocolSources().networks());
            requireEncryptedSecrets(
                    ConsulConfig.BRIDGE, config.consul().bridge().stream().toList());
            requireEncryptedSecrets(EurekaConfig.PEERS, config.eureka().peers());
        }
    }

    private static void requireModes(NodeConfig config) throws StartException {
        List<String> missing = new ArrayList<>();
        if (config.tls().mode().acceptsPlaintext()) {
            missing.add("tls.mode: required");
        }
        if (!config.auth().enforced()) {
            missing.add(AuthConfig.MODE + ": closed");
        }
        Optional<String> cause = missing.isEmpty() ? Optional.empty() : findCause(config);
        if (cause.isPresent()) {
            throw new StartException(
                    ExitCode.CONFIG,
                    cause.get() + ", so the node needs " + String.join(" and ", missing)
                            + ". Either secure the cluster: prepare a new one with 'registryctl cluster init', or follow"
                            + " docs/operations/security.md for a running one. Or set "
                            + ConfigKeys.envVariable(NodeConfig.INSECURE) + "=true (in the file, " + NodeConfig.INSECURE
                            + ": true), which lets anyone who can reach the node read and change all data.");
        }
    }

    /** The caller's address decides its rate limits, its Consul node and the targets of its probes. */
    private static void requireListedProxies(String key, List<CidrBlock> networks) throws StartException {
        if (networks.stream().anyMatch(network -> network.prefixBits() == 0)) {
            throw new StartException(
                    ExitCode.CONFIG,
                    key
                            + " includes all addresses, so any caller could choose its own: list only the load balancers, or set "
                            + NodeConfig.INSECURE + ": true");
        }
    }

    private static void requireEncryptedSecrets(String key, List<ServerUrl> urls) throws StartException {
        for (ServerUrl url : urls) {
            if (!url.userInfo().isEmpty()
                    && !url.https()
                    && !HostPort.isLoopback(url.address().host())) {
                throw new StartException(
                        ExitCode.CONFIG,
                        key + " would send its secret in plaintext to " + url
                                + ": use https or a loopback address, or set " + NodeConfig.INSECURE + ": true");
            }
        }
    }

    private static Optional<String> findCause(NodeConfig config) {
        return config.findListenerBeyondLoopback()
                .map(address -> address + " is not a loopback address")
                .or(() -> findCredential(config));
    }

    private static Optional<String> findCredential(NodeConfig config) {
        Optional<String> file = config.tls()
                .findKeyWithFile()
                .or(() -> config.auth().operators().map(path -> AuthConfig.OPERATORS));
        if (file.isPresent()) {
            return Optional.of(file.get() + " is set");
        }
        if (!config.auth().jwtIssuers().isEmpty()) {
            return Optional.of("a JWT issuer is set");
        }
        // The node copies the registrations of all callers to the other server with these credentials.
        if (config.consul().bridge().filter(url -> !url.userInfo().isEmpty()).isPresent()) {
            return Optional.of(ConsulConfig.BRIDGE + " has a token");
        }
        return config.eureka().peers().stream().anyMatch(url -> !url.userInfo().isEmpty())
                ? Optional.of(EurekaConfig.PEERS + " has a password")
                : Optional.empty();
    }
}
