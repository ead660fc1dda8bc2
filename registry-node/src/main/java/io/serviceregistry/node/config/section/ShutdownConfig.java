package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.time.Duration;

/** The timeouts of the phases of a graceful shutdown. */
public record ShutdownConfig(Duration handoff, Duration drain, Duration leadership, Duration close) {
    public static ShutdownConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("stop", "Graceful shutdown", """
                A graceful shutdown has four consecutive phases. Each key sets the timeout of one phase.""");
        return new ShutdownConfig(
                section.duration("stop.handoff", "5s", "0ms..10m", """
                        The time for moving clients to other nodes, if a load balancer checks /readyz. Set it to at least \
                        twice the time that the load balancer needs to notice a failed check."""),
                section.duration("stop.drain", "5s", "0ms..10m", "The time for in-flight calls to complete."),
                section.duration("stop.leadership", "3s", "0ms..1m", """
                        The time for transferring leadership to another node."""),
                section.duration("stop.close", "10s", "1s..10m", """
                        The time for closing all components, after which the process exits regardless."""));
    }
}
