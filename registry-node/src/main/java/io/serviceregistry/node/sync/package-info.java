/** The reconciler that copies instances between two systems. Depends only on a clock, so that it also runs outside a node. */
@NullMarked
package io.serviceregistry.node.sync;

import org.jspecify.annotations.NullMarked;
