/** Commands that manage access control: tokens, grants, the access mode and TLS certificates. */
@NullMarked
package io.serviceregistry.cli.command.access;

import org.jspecify.annotations.NullMarked;
