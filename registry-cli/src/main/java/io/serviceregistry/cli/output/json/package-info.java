/** The JSON output of commands. Scripts depend on its keys, which {@code docs/reference/cli.md} documents. */
@NullMarked
package io.serviceregistry.cli.output.json;

import org.jspecify.annotations.NullMarked;
