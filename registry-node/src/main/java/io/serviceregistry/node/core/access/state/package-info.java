/** Tables and command handlers of the access control domain. */
@NullMarked
package io.serviceregistry.node.core.access.state;

import org.jspecify.annotations.NullMarked;
