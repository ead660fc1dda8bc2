/** What health checks cost those who run them: the nodes of a cluster, or one agent. */
@NullMarked
package io.serviceregistry.bench.health;

import org.jspecify.annotations.NullMarked;
