/** Reads Consul's configuration files, in HCL and JSON, and the service and check definitions of files and API requests. */
@NullMarked
package io.serviceregistry.cli.agent.consul.config;

import org.jspecify.annotations.NullMarked;
