/** Downloads backups from a node and verifies backup files. Only the header of a backup is parsed. */
@NullMarked
package io.serviceregistry.client.internal.backup;

import org.jspecify.annotations.NullMarked;
