/**
 * One source of certificates for all ports of a node, and for its calls to other nodes. A node is known by the URI in its
 * certificate; files are read again while it runs. Everything here is the JDK's TLS, so that the Netty of the doors and the Netty
 * inside Ratis take the same objects.
 */
@NullMarked
package io.serviceregistry.node.tls;

import org.jspecify.annotations.NullMarked;
