/** Values and commands of the key-value domain: a small store with transactions and no history of values. */
@NullMarked
package io.serviceregistry.node.core.kv;

import org.jspecify.annotations.NullMarked;
