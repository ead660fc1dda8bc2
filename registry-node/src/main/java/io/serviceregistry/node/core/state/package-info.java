/**
 * The replicated state machine: tables of immutable values that maintain a running digest. Single-threaded; readers get immutable copies.
 */
@NullMarked
package io.serviceregistry.node.core.state;

import org.jspecify.annotations.NullMarked;
