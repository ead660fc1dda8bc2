/**
 * The files in a node's data directory, as fault runs need them: reading the log, tearing unsynced writes and damaging files.
 * The formats are parsed here, independently of the node's code.
 */
@NullMarked
package io.serviceregistry.bench.storage;

import org.jspecify.annotations.NullMarked;
