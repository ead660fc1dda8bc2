/** Commands that register, look up and watch instances, and that override their status. */
@NullMarked
package io.serviceregistry.cli.command.catalog;

import org.jspecify.annotations.NullMarked;
