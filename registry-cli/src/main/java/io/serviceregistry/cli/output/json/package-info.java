/** The JSON output of commands. It is a stable interface, documented in {@code docs/reference/cli.md}: keys may be added, but never renamed. */
@NullMarked
package io.serviceregistry.cli.output.json;

import org.jspecify.annotations.NullMarked;
