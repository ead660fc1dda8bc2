package io.serviceregistry.cli.kubernetes;

import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import java.util.List;
import java.util.stream.Stream;

/** A part of the bridge that writes one kind of object, on its own thread. */
enum KubeBridgeDirection {
    IMPORT("import", "imported instances"),
    EXPORT("export", "exported endpoints"),
    CREATE("export", "created Services");

    /** The value of the label {@code direction} in the metrics. */
    final String label;

    /** The name of the copies in log lines. */
    final String copies;

    KubeBridgeDirection(String label, String copies) {
        this.label = label;
        this.copies = copies;
    }

    static List<KubeBridgeDirection> enabledBy(KubeBridgeSettings settings) {
        return Stream.of(values())
                .filter(direction -> switch (direction) {
                    case IMPORT -> true;
                    case EXPORT -> settings.export().isEnabled();
                    case CREATE -> !settings.export().createPatterns().isEmpty();
                })
                .toList();
    }
}
