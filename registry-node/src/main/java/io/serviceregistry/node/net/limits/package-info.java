/**
 * Limits on connections, request memory and response memory, which apply before a caller is authenticated. Each connection has a slot in
 * the quota of its port, and the client quota leaves enough file descriptors and heap for Raft. This package is independent of any
 * transport, because Ratis uses its own shaded Netty.
 */
@NullMarked
package io.serviceregistry.node.net.limits;

import org.jspecify.annotations.NullMarked;
