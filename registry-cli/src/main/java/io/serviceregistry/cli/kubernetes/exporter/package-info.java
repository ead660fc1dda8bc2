/** Copies registry instances into the EndpointSlices of Kubernetes Services without a selector. */
@NullMarked
package io.serviceregistry.cli.kubernetes.exporter;

import org.jspecify.annotations.NullMarked;
