/**
 * The clients that read or watch each service through this node. The records are in bounded memory, and are neither replicated nor saved.
 */
@NullMarked
package io.serviceregistry.node.consumer;

import org.jspecify.annotations.NullMarked;
