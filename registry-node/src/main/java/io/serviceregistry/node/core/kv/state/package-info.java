/** Tables and command handlers of the key-value domain. */
@NullMarked
package io.serviceregistry.node.core.kv.state;

import org.jspecify.annotations.NullMarked;
