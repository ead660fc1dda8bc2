/** The benchmark commands, grouped into subpackages by topic, with their common base class and options. */
@NullMarked
package io.serviceregistry.bench.benchmark;

import org.jspecify.annotations.NullMarked;
