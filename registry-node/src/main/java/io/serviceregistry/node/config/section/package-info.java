/**
 * The sections of the node configuration as immutable records that validate their values on construction. {@code ConfigKeys} lists
 * every key with its default.
 */
@NullMarked
package io.serviceregistry.node.config.section;

import org.jspecify.annotations.NullMarked;
