/**
 * Scheduled backups to a directory: scheduling, writing and verifying the files, and retention. No failure here stops the node. No class in
 * this package is loaded if {@code backup.keep} is 0.
 */
@NullMarked
package io.serviceregistry.node.backup;

import org.jspecify.annotations.NullMarked;
