/**
 * The gRPC services of the public {@code registry.v1} API. Each method converts its request from Protobuf, calls one API operation, and
 * converts the result to a response.
 */
@NullMarked
package io.serviceregistry.node.protocol.grpc.service;

import org.jspecify.annotations.NullMarked;
