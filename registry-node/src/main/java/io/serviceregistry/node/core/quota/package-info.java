/** The limit on the size of all data, the quotas of namespaces, and their commands. */
@NullMarked
package io.serviceregistry.node.core.quota;

import org.jspecify.annotations.NullMarked;
