/** Text handling for user input: reading hand-edited files, and redaction of secrets. */
@NullMarked
package io.serviceregistry.cli.text;

import org.jspecify.annotations.NullMarked;
