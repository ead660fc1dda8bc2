/** The commands that run a process under a lock, and that inspect locks and sessions. */
@NullMarked
package io.serviceregistry.cli.command.lock;

import org.jspecify.annotations.NullMarked;
