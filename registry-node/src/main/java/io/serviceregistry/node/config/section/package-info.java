/** The sections of the node configuration, as immutable records. The method {@code read} of each declares and reads its settings. */
@NullMarked
package io.serviceregistry.node.config.section;

import org.jspecify.annotations.NullMarked;
