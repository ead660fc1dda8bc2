package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.ServiceQuery;
import picocli.CommandLine.Option;

/** The options {@code --zone} and {@code --min-in-zone}, which prefer instances in one zone. The latter requires the former. */
public final class PreferredZoneOptions {
    @Option(
            names = "--zone",
            required = true,
            paramLabel = "ZONE",
            description = "Preferred zone. Falls back to all zones if it has too few healthy instances.")
    private String zone = "";

    @Option(
            names = "--min-in-zone",
            paramLabel = "N",
            description = "Minimum number of healthy instances that the preferred zone must have. Default: 1.")
    private int minInZone = 1;

    public ServiceQuery applyTo(ServiceQuery query) {
        return query.withPreferredZone(zone, minInZone);
    }
}
