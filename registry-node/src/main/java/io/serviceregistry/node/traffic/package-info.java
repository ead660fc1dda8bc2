/** Previews the effect of overrides, and maintains the weights of shares. Apply depends on none of these formulas. */
@NullMarked
package io.serviceregistry.node.traffic;

import org.jspecify.annotations.NullMarked;
