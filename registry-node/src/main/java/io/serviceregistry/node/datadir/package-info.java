/**
 * The data directory of a node: its identity, its membership state and the addresses of the other nodes. Also contains the offline
 * operations on it: restore, recovery, salvage and log export.
 */
@NullMarked
package io.serviceregistry.node.datadir;

import org.jspecify.annotations.NullMarked;
