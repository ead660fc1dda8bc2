/**
 * Scheduled backups to a directory: when one is due, how its file is written and verified, and which older files are deleted. No
 * failure here stops the node. Nothing in this package is loaded unless {@code backup.dir} is set.
 */
@NullMarked
package io.serviceregistry.node.backup;

import org.jspecify.annotations.NullMarked;
