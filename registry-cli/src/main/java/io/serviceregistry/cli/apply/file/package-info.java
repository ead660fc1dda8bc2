/** Reads and writes the configuration files of {@code registryctl apply} and {@code export}. */
@NullMarked
package io.serviceregistry.cli.apply.file;

import org.jspecify.annotations.NullMarked;
