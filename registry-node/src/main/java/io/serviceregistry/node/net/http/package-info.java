/** Netty handlers for the connections of the HTTP port: accepting, TLS, the conventions of HTTP/1, and limits on slow or abusive clients. */
@NullMarked
package io.serviceregistry.node.net.http;

import org.jspecify.annotations.NullMarked;
