/**
 * Watches that survive stream failures. {@link KeptWatch} reconnects, {@link WatchedState} holds the received instances, and
 * {@link WatchStreams} is the transport.
 */
@NullMarked
package io.serviceregistry.client.internal.watch;

import org.jspecify.annotations.NullMarked;
