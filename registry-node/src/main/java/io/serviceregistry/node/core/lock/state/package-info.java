/** Tables and command handlers of the lock domain. */
@NullMarked
package io.serviceregistry.node.core.lock.state;

import org.jspecify.annotations.NullMarked;
