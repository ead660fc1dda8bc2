/** Sends the messages of the public schema for {@code registryctl}, tests and benchmarks. Applications do not use this package. */
@NullMarked
package io.serviceregistry.client.internal.admin;

import org.jspecify.annotations.NullMarked;
