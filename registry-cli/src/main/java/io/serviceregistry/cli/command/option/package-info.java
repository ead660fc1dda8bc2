/** Reusable groups of command-line options, and the converters that parse their values. */
@NullMarked
package io.serviceregistry.cli.command.option;

import org.jspecify.annotations.NullMarked;
