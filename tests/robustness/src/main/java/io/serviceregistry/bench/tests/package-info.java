/** The entry point of the fault tests. */
@NullMarked
package io.serviceregistry.bench.tests;

import org.jspecify.annotations.NullMarked;
