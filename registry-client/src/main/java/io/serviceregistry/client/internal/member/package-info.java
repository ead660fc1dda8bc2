/**
 * Discovers the members of a running cluster and the addresses at which this client can reach them.
 *
 * <p>Confined to the thread of the injected {@link io.serviceregistry.client.internal.concurrent.SerialScheduler}.
 */
@NullMarked
package io.serviceregistry.client.internal.member;

import org.jspecify.annotations.NullMarked;
