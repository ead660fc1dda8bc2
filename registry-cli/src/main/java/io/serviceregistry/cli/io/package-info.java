/** Atomic replacement of files, and the output of child processes. */
@NullMarked
package io.serviceregistry.cli.io;

import org.jspecify.annotations.NullMarked;
