/** Values and commands of the lock domain: sessions, and locks with a FIFO queue of waiters and fencing tokens. */
@NullMarked
package io.serviceregistry.node.core.lock;

import org.jspecify.annotations.NullMarked;
