/** Runs the job of {@code lock} and {@code register --keep-alive}: the program that the user names on the command line. */
@NullMarked
package io.serviceregistry.cli.command.job;

import org.jspecify.annotations.NullMarked;
