/**
 * Imports remote clusters into their mirrors through the public gRPC API, and saves the mirrors in the data directory. A node loads this
 * package only if it has remotes.
 */
@NullMarked
package io.serviceregistry.node.federation.importer;

import org.jspecify.annotations.NullMarked;
