/** Runs the checks of an agent. To those of the engine it adds commands, aliases, and checks that a service reports itself. */
@NullMarked
package io.serviceregistry.cli.agent.check;

import org.jspecify.annotations.NullMarked;
