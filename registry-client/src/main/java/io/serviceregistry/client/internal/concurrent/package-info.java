/** The schedulers on which the client runs its background work, and the delivery of results to application threads. */
@NullMarked
package io.serviceregistry.client.internal.concurrent;

import org.jspecify.annotations.NullMarked;
