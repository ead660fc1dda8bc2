/** Previews the effect of overrides, explains why instances get no calls, and maintains the weights of shares. Apply depends on none of these formulas. */
@NullMarked
package io.serviceregistry.node.traffic;

import org.jspecify.annotations.NullMarked;
