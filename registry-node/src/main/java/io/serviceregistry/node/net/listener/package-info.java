/**
 * The listening ports of a node, and the Netty handlers that its protocol servers share: connection admission, TLS detection, limits on
 * incomplete requests, and backpressure.
 */
@NullMarked
package io.serviceregistry.node.net.listener;

import org.jspecify.annotations.NullMarked;
