/** The errors of API operations that code of the node catches by type. All others are plain {@code ApiException}s. */
@NullMarked
package io.serviceregistry.node.api.error;

import org.jspecify.annotations.NullMarked;
