/** The command that runs the Kubernetes bridge. */
@NullMarked
package io.serviceregistry.cli.command.kubernetes;

import org.jspecify.annotations.NullMarked;
