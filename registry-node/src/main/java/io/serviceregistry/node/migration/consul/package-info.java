/** The bridge that copies instances in both directions between the registry and a real Consul cluster. */
@NullMarked
package io.serviceregistry.node.migration.consul;

import org.jspecify.annotations.NullMarked;
