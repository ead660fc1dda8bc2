/** The parser of endpoint URIs, which the balancer and the gRPC integration share. */
@NullMarked
package io.serviceregistry.client.internal.endpoint;

import org.jspecify.annotations.NullMarked;
