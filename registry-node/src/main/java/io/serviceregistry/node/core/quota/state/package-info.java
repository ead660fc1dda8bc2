/** The accounting of stored data, and the enforcement of its limits. */
@NullMarked
package io.serviceregistry.node.core.quota.state;

import org.jspecify.annotations.NullMarked;
