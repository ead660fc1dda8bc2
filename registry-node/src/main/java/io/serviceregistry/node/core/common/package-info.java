/** Value types that the kernel and all domains share: fingerprints, feature levels, cluster settings and service keys. */
@NullMarked
package io.serviceregistry.node.core.common;

import org.jspecify.annotations.NullMarked;
