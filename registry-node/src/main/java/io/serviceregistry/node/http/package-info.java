/**
 * The HTTP server. Each API is an {@link io.serviceregistry.node.http.HttpRoutes}; all share the server, its limits and its error format.
 */
@NullMarked
package io.serviceregistry.node.http;

import org.jspecify.annotations.NullMarked;
