/**
 * Loads the configuration of a node from a YAML file and environment variables. Each component has one record, which is validated on
 * construction. {@code ConfigKeys} lists every key with its default, and cluster-config/node.yaml documents them.
 */
@NullMarked
package io.serviceregistry.node.config;

import org.jspecify.annotations.NullMarked;
