/**
 * Loads the certificates for all ports of a node and for its connections to other nodes, and reloads them at run time. A node is identified
 * by the URI in its certificate. Uses only the JDK's TLS classes, so that the same objects work with the Netty of the protocol servers and
 * the shaded Netty in Ratis.
 */
@NullMarked
package io.serviceregistry.node.net.tls;

import org.jspecify.annotations.NullMarked;
