/** Wires the components of a node together, and starts and stops them. This is the only package that depends on all others. */
@NullMarked
package io.serviceregistry.node.boot;

import org.jspecify.annotations.NullMarked;
