package io.serviceregistry.node.protocol.eureka;

import java.util.concurrent.Executor;

/**
 * The threads of Eureka's reads. They are separate, so that a small read never waits for one of the whole catalog.
 *
 * @param lists builds the responses that read all applications
 * @param lookups builds the responses for one application or VIP
 * @param vips maintains the {@link EurekaVipApplications}
 */
public record EurekaThreads(Executor lists, Executor lookups, Executor vips) {}
