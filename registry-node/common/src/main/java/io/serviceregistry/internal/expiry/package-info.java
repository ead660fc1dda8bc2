/** The check that dead leases and locks end in time, which the fault runs and {@code registryctl chaos} share. Not a public API. */
@NullMarked
package io.serviceregistry.internal.expiry;

import org.jspecify.annotations.NullMarked;
