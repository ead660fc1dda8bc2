/** Long-running commands for applications that do not use the registry themselves: {@code agent} and {@code template}. */
@NullMarked
package io.serviceregistry.cli.command.agent;

import org.jspecify.annotations.NullMarked;
