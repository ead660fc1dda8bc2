/**
 * The root command of {@code registryctl}. The subpackages hold the other commands, grouped by topic.
 *
 * <p>The JSON output of each command is documented in {@code docs/reference/cli.md}. Commands throw their errors, and the root command prints them.
 */
@NullMarked
package io.serviceregistry.cli.command;

import org.jspecify.annotations.NullMarked;
