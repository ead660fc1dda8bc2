/** Small pieces of text handling that several packages share, such as addresses, globs, enum names and the redaction of secrets. */
@NullMarked
package io.serviceregistry.cli.text;

import org.jspecify.annotations.NullMarked;
