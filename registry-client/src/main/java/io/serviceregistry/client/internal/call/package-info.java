/**
 * Unary calls: node selection, timeouts, retries and the mapping of errors to exceptions.
 *
 * <p>The clock, threads, randomness and network are injected through {@link io.serviceregistry.client.internal.concurrent.SerialScheduler}, a seed and
 * {@link io.serviceregistry.client.internal.call.NodeTransport}. This package opens no sockets.
 */
@NullMarked
package io.serviceregistry.client.internal.call;

import org.jspecify.annotations.NullMarked;
