/** Describes the JVM of a node, and tunes it if the node has a process of its own. */
@NullMarked
package io.serviceregistry.node.jvm;

import org.jspecify.annotations.NullMarked;
