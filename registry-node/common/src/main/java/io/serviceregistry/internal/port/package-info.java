/** Allocates the ports of embedded nodes, and of the servers that tests, benchmarks and fault runs start. Not API. */
@NullMarked
package io.serviceregistry.internal.port;

import org.jspecify.annotations.NullMarked;
