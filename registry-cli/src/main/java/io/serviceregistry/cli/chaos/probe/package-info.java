/** Calls the user's application at a steady rate during a chaos run, and summarizes the results. */
@NullMarked
package io.serviceregistry.cli.chaos.probe;

import org.jspecify.annotations.NullMarked;
