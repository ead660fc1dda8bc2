/**
 * The gRPC server for clients, and the code that applies to all of its calls: caller identity, timeouts, thread selection, memory limits
 * and error mapping.
 */
@NullMarked
package io.serviceregistry.node.protocol.grpc;

import org.jspecify.annotations.NullMarked;
