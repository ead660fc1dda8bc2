/** Netty handlers for the connections of the HTTP port: accepting, TLS, and limits on slow or abusive clients. */
@NullMarked
package io.serviceregistry.node.net.http;

import org.jspecify.annotations.NullMarked;
