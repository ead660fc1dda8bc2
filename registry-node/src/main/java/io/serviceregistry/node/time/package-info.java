/** The clock interface, and the expiry of cache entries. No other package of the node reads the system time directly. */
@NullMarked
package io.serviceregistry.node.time;

import org.jspecify.annotations.NullMarked;
