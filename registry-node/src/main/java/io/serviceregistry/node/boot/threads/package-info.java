/** The executors of a node, and the handling of tasks that fail or hang. */
@NullMarked
package io.serviceregistry.node.boot.threads;

import org.jspecify.annotations.NullMarked;
