/** Commands of the catalog domain. */
@NullMarked
package io.serviceregistry.node.core.catalog.command;

import org.jspecify.annotations.NullMarked;
