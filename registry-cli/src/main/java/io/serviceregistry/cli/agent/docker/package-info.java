/** Derives instance definitions from Docker container labels. Only reads from Docker, and only at a socket that the operator specifies. */
@NullMarked
package io.serviceregistry.cli.agent.docker;

import org.jspecify.annotations.NullMarked;
