/**
 * The health check engine for agents and nodes. It runs TCP, HTTP and gRPC probes on a schedule and reports their results. It is
 * independent of the registry and executes no commands; a caller that needs command checks supplies its own prober.
 *
 * <p>This package is not API, and may change in any release. It is published only because {@code registry-node} depends on it.
 */
@NullMarked
package io.serviceregistry.checks;

import org.jspecify.annotations.NullMarked;
