/**
 * Small files that survive damage, and the record of what a node repaired in its data directory. Knows neither Raft nor the
 * configuration. Everything here blocks on the disk.
 */
@NullMarked
package io.serviceregistry.node.storage;

import org.jspecify.annotations.NullMarked;
