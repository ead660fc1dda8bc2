/** Containers with labels, as definitions. It only reads from the engine, and only at a socket that the operator has named. */
@NullMarked
package io.serviceregistry.cli.agent.docker;

import org.jspecify.annotations.NullMarked;
