/** The {@code xds} commands. */
@NullMarked
package io.serviceregistry.cli.command.xds;

import org.jspecify.annotations.NullMarked;
