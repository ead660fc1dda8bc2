/** Tests of the client's guarantees against real node processes on this machine, which the tests kill and restart. */
@NullMarked
package io.serviceregistry.client.cluster;

import org.jspecify.annotations.NullMarked;
