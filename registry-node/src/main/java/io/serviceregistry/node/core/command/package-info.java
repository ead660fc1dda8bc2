/** Log entries, the interface that all commands implement, their outcomes, and the two commands that belong to no domain. */
@NullMarked
package io.serviceregistry.node.core.command;

import org.jspecify.annotations.NullMarked;
