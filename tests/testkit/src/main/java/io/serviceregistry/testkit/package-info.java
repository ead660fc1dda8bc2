/**
 * Starts, signals and stops node processes for tests, benchmarks and fault runs. Nodes run from the packaged
 * distribution, so this package has no compile-time dependency on the node.
 */
@NullMarked
package io.serviceregistry.testkit;

import org.jspecify.annotations.NullMarked;
