/** The state machine kernel: apply order, revisions, request deduplication and the state digest. It depends on no domain. */
@NullMarked
package io.serviceregistry.node.core.kernel;

import org.jspecify.annotations.NullMarked;
