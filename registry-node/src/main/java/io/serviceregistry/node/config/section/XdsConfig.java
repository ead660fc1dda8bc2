package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.time.Duration;

/** Settings of the xDS API: the configuration section {@code xds}. */
public record XdsConfig(
        boolean enabled, Duration pushInterval, long maxBytesPerSecond, Duration maxStaleness, int maxServices) {
    /** The highest value of {@code xds.max-services}. Envoy names all its services in each request, which has at most 1 MiB. */
    public static final int MAX_SERVICES = 20_000;

    public static XdsConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("xds", "xDS", """
                The [xDS API](../guides/xds.md) serves proxyless gRPC clients and Envoy on the gRPC port.""");
        return new XdsConfig(
                section.flag("xds.enabled", false, "Serves the xDS API."),
                section.duration("xds.push-interval", "100ms", "1ms..1m", """
                        The minimum time between two updates of one service. Changes within it are sent together."""),
                section.size("xds.max-push-size-per-second", "20MB", "64KB..1GB", """
                        The rate limit of all xDS responses of this node. Beyond it, clients get fewer updates, each with the newest state."""),
                // A healthy node confirms its state only once a second.
                section.duration("xds.max-staleness", "15s", "0s, or 3s..1h", """
                        The node closes its xDS streams if it has had no contact with a quorum for this long. `0s` serves data of any age."""),
                section.number("xds.max-services", 5_000, "1.." + MAX_SERVICES, """
                        The maximum number of services that one Envoy receives. Use the same value on all nodes."""));
    }
}
