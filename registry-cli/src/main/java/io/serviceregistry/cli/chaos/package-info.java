/** Chaos testing of a cluster in containers: injects faults under load, and checks the clients' observations against the guarantees. */
@NullMarked
package io.serviceregistry.cli.chaos;

import org.jspecify.annotations.NullMarked;
