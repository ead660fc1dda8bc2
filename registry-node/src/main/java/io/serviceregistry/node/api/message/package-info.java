/** The conversions between the messages of the public API and the node's types, which operations and transports share. */
@NullMarked
package io.serviceregistry.node.api.message;

import org.jspecify.annotations.NullMarked;
