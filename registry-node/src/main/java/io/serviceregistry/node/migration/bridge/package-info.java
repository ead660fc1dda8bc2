/** The parts that all bridges inside a node share: their thread, their logging and their access to the registry. */
@NullMarked
package io.serviceregistry.node.migration.bridge;

import org.jspecify.annotations.NullMarked;
