/**
 * The engine of health checks, for agents and for nodes. It probes by TCP, HTTP and gRPC on a schedule, and says what the probes
 * come to. It knows nothing of the registry and runs no commands: whoever may do that brings a prober of his own.
 */
@NullMarked
package io.serviceregistry.checks;

import org.jspecify.annotations.NullMarked;
