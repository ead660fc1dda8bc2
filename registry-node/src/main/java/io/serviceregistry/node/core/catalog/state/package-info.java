/** Tables and command handlers of the catalog domain. */
@NullMarked
package io.serviceregistry.node.core.catalog.state;

import org.jspecify.annotations.NullMarked;
