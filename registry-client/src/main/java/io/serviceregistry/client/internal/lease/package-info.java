/**
 * Keeps instances registered: renews leases, and registers again after a lost lease unless a newer registration has replaced it.
 *
 * <p>Confined to the thread of the injected {@link io.serviceregistry.client.internal.concurrent.SerialScheduler}, which is also the clock, so tests
 * can run this package in virtual time.
 */
@NullMarked
package io.serviceregistry.client.internal.lease;

import org.jspecify.annotations.NullMarked;
