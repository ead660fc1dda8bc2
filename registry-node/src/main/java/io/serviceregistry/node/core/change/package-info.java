/** The change sets that the state machine emits for watches and other subscribers. */
@NullMarked
package io.serviceregistry.node.core.change;

import org.jspecify.annotations.NullMarked;
