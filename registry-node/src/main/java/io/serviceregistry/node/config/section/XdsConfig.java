package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;
import java.time.Duration;

/**
 * Settings of the xDS API: the configuration section {@code xds}.
 *
 * @param pushInterval the minimum time between two updates of one service
 * @param maxBytesPerSecond the rate limit of all responses of this node
 * @param maxStaleness the age of the local state beyond which streams are closed, or zero for no limit
 */
public record XdsConfig(boolean enabled, Duration pushInterval, long maxBytesPerSecond, Duration maxStaleness) {
    public XdsConfig {
        RangeCheck.check("xds.push-interval", pushInterval, "1ms", "1m");
        RangeCheck.checkSize("xds.max-push-size-per-second", maxBytesPerSecond, "64KB", "1GB");
        if (!maxStaleness.isZero()) {
            // A healthy node confirms its state only once a second.
            RangeCheck.check("xds.max-staleness", maxStaleness, "3s", "1h");
        }
    }

    public static XdsConfig read(TypedConfigReader values) {
        return new XdsConfig(
                values.flag("xds.enabled"),
                values.duration("xds.push-interval"),
                values.size("xds.max-push-size-per-second"),
                values.duration("xds.max-staleness"));
    }
}
