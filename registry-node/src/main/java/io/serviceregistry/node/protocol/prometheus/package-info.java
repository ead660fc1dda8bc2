/**
 * The endpoints for Prometheus: the node's metrics and HTTP service discovery. Responses are rendered on one dedicated thread with a
 * bounded queue, so that scrapers cannot delay service lookups. The metric history for the web UI is served here too.
 */
@NullMarked
package io.serviceregistry.node.protocol.prometheus;

import org.jspecify.annotations.NullMarked;
