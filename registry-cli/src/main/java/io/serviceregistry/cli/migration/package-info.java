/** Reads the services of a real Consul, and converts them to instances whose checks the cluster runs. */
@NullMarked
package io.serviceregistry.cli.migration;

import org.jspecify.annotations.NullMarked;
