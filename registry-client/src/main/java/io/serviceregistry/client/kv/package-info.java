/** The client of the key-value store: reads, writes, transactions and watches. */
@NullMarked
package io.serviceregistry.client.kv;

import org.jspecify.annotations.NullMarked;
