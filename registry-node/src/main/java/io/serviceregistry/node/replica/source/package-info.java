/** The parts of a voter that serve read replicas. They do no work until a replica calls. */
@NullMarked
package io.serviceregistry.node.replica.source;

import org.jspecify.annotations.NullMarked;
