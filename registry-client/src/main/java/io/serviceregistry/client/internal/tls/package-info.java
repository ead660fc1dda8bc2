/**
 * TLS for connections to the nodes. The JDK performs the handshakes and verifies the chains. This package reloads the certificates and
 * explains connection failures. It never falls back to plaintext.
 */
@NullMarked
package io.serviceregistry.client.internal.tls;

import org.jspecify.annotations.NullMarked;
