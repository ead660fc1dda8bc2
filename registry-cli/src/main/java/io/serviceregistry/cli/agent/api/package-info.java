/**
 * The agent's API for programs beside it: JSON over HTTP, on loopback only. It answers from what the agent knows, so it goes on while
 * the registry is away. All of it runs on one thread, which never blocks.
 */
@NullMarked
package io.serviceregistry.cli.agent.api;

import org.jspecify.annotations.NullMarked;
