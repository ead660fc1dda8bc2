/**
 * Scheduled backups to a directory: scheduling, writing and verifying the files, and retention. No failure here stops the node. No class in
 * this package is loaded unless {@code backup.dir} is set.
 */
@NullMarked
package io.serviceregistry.node.backup;

import org.jspecify.annotations.NullMarked;
