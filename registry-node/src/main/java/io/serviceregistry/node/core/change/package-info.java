/** Change events for watches: each change to the catalog, with the instance's state before and after it. */
@NullMarked
package io.serviceregistry.node.core.change;

import org.jspecify.annotations.NullMarked;
