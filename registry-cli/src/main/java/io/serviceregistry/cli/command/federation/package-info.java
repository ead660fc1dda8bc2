/** The {@code federation} commands, which link clusters and show the state of the links. */
@NullMarked
package io.serviceregistry.cli.command.federation;

import org.jspecify.annotations.NullMarked;
