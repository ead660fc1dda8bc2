/** Corrects what child processes inherit from the JVM. */
@NullMarked
package io.serviceregistry.cli.process;

import org.jspecify.annotations.NullMarked;
