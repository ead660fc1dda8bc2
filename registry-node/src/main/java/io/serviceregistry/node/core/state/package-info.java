/** The replicated state as a whole: the kernel assembled with its domains, and immutable images of their tables. */
@NullMarked
package io.serviceregistry.node.core.state;

import org.jspecify.annotations.NullMarked;
