/** Fixtures for the client's tests: a manual clock, fake nodes, and a scripted server on real sockets. */
@NullMarked
package io.serviceregistry.client.testkit;

import org.jspecify.annotations.NullMarked;
