package io.serviceregistry.node.net.tls;

import io.serviceregistry.node.config.value.NodeTlsMode;

/**
 * The TLS status of a node.
 *
 * @param expiresAtMillis the wall-clock time at which its certificate or a CA that it depends on expires, or 0 if it has none
 * @param plaintextBeyondLoopback whether other machines can connect to the node in plaintext
 */
public record NodeTlsStatus(NodeTlsMode mode, long expiresAtMillis, boolean plaintextBeyondLoopback) {}
