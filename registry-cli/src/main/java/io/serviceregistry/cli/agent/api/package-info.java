/**
 * The agent's API for local programs: JSON over HTTP, on loopback only. It responds from the agent's cached state, so it keeps working
 * while the registry is unreachable. It runs on one thread, which never blocks. The Consul API uses the same kind of
 * listener, and the same guard against web pages.
 */
@NullMarked
package io.serviceregistry.cli.agent.api;

import org.jspecify.annotations.NullMarked;
