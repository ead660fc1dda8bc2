/**
 * A gRPC name resolver, with which an ordinary channel to a target such as {@code registry:///payment} calls the currently registered
 * instances of that service.
 */
@NullMarked
package io.serviceregistry.client.grpc;

import org.jspecify.annotations.NullMarked;
