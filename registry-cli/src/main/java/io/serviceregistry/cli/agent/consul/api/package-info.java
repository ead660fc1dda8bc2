/** The Consul HTTP API that the agent serves on loopback. It runs on one event loop, which never blocks. */
@NullMarked
package io.serviceregistry.cli.agent.consul.api;

import org.jspecify.annotations.NullMarked;
