/**
 * {@code registryctl}, the command-line client for operators and scripts, which can also run a local cluster.
 *
 * <p>{@link io.serviceregistry.cli.Main} is the entry point. A command parses its options, calls the registry through the client library
 * or with a message of the public schema, and prints the result. Failures are converted to a one-line message and an exit code in
 * one place.
 */
@NullMarked
package io.serviceregistry.cli;

import org.jspecify.annotations.NullMarked;
