/** Commands that save, verify and restore backups. */
@NullMarked
package io.serviceregistry.cli.command.backup;

import org.jspecify.annotations.NullMarked;
