/**
 * Small metadata files that are protected by checksums and a second copy, and the record of repairs to the data directory. Depends on
 * neither Raft nor the configuration. File operations block on disk I/O.
 */
@NullMarked
package io.serviceregistry.node.storage.file;

import org.jspecify.annotations.NullMarked;
