/** The human-readable output of commands, which may change between releases. */
@NullMarked
package io.serviceregistry.cli.output.text;

import org.jspecify.annotations.NullMarked;
