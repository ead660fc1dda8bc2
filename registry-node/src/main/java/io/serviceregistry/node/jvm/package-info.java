/** Tunes the JVM of a node that has a process of its own. An embedded node does not use this package. */
@NullMarked
package io.serviceregistry.node.jvm;

import org.jspecify.annotations.NullMarked;
