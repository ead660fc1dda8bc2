/** The table of remote clusters, and the handlers of the commands that change it. */
@NullMarked
package io.serviceregistry.node.core.federation.state;

import org.jspecify.annotations.NullMarked;
