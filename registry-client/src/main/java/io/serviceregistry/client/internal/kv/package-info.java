/** Implements the client of the key-value store. */
@NullMarked
package io.serviceregistry.client.internal.kv;

import org.jspecify.annotations.NullMarked;
