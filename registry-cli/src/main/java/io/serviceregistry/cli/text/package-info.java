/** Text handling for user input: reading hand-edited files, shell quoting, and redaction of secrets. */
@NullMarked
package io.serviceregistry.cli.text;

import org.jspecify.annotations.NullMarked;
