/** The benchmark of federation: two clusters with a slow link between them, their mirrors, and the homes of namespaces. */
@NullMarked
package io.serviceregistry.bench.benchmark.federation;

import org.jspecify.annotations.NullMarked;
