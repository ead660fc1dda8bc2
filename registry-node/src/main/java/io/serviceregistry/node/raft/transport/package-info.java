/**
 * The Raft port and the connections to other members: TLS, connection limits, checks of sender and recipient, and name resolution.
 * Built on the gRPC and Netty classes that Ratis shades.
 */
@NullMarked
package io.serviceregistry.node.raft.transport;

import org.jspecify.annotations.NullMarked;
