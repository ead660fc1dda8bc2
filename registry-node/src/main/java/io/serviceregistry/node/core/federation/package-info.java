/** The replicated settings of the links to remote clusters, and the commands that change them. Mirrored instances are not replicated. */
@NullMarked
package io.serviceregistry.node.core.federation;

import org.jspecify.annotations.NullMarked;
