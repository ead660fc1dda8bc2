/** The benchmark commands, one per subpackage, with their common base class and options. */
@NullMarked
package io.serviceregistry.bench.benchmark;

import org.jspecify.annotations.NullMarked;
