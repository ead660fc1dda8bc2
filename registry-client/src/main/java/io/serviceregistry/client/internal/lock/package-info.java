/** Implements sessions, locks and leader elections on top of the lease renewer and the call executor. */
@NullMarked
package io.serviceregistry.client.internal.lock;

import org.jspecify.annotations.NullMarked;
