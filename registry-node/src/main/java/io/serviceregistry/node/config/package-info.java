/**
 * Loads the configuration of a node from a YAML file and environment variables. Each section has one record, whose method
 * {@code read} declares its settings. The sample file, the reference and the JSON Schema are generated from these declarations.
 */
@NullMarked
package io.serviceregistry.node.config;

import org.jspecify.annotations.NullMarked;
