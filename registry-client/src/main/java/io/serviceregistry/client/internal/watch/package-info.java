/**
 * Watches that survive stream failures. {@link ReconnectingWatch} reconnects, {@link WatchResponseAssembler} holds the received instances, and
 * {@link WatchStreams} is the transport.
 */
@NullMarked
package io.serviceregistry.client.internal.watch;

import org.jspecify.annotations.NullMarked;
