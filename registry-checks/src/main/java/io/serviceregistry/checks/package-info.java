/**
 * The health check engine for agents and nodes. It runs TCP, HTTP and gRPC probes on a schedule and reports their results. It is
 * independent of the registry and executes no commands; a caller that needs command checks supplies its own prober.
 */
@NullMarked
package io.serviceregistry.checks;

import org.jspecify.annotations.NullMarked;
