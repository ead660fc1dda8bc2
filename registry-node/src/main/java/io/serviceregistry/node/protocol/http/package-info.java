/**
 * The HTTP server. Each API is an {@link io.serviceregistry.node.protocol.http.HttpRoutes}; all share the server, its limits and its error format.
 */
@NullMarked
package io.serviceregistry.node.protocol.http;

import org.jspecify.annotations.NullMarked;
