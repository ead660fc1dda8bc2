/**
 * The API operations, independent of any transport, with their validation, admission control and read consistency. Protocol servers
 * translate requests and responses to and from the types in this package and its sub-packages. An operation that only gRPC calls takes
 * the request of the public API and returns its response, or for a read a supplier that builds it once its memory is reserved.
 */
@NullMarked
package io.serviceregistry.node.api;

import org.jspecify.annotations.NullMarked;
