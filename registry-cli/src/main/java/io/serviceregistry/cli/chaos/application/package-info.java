/** Observes the user's application during a chaos run, and decides for each fault whether it survived. */
@NullMarked
package io.serviceregistry.cli.chaos.application;

import org.jspecify.annotations.NullMarked;
