package io.serviceregistry.cli.kubernetes;

import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import java.util.List;
import java.util.stream.Stream;

/** A part of the bridge that writes one kind of object, on its own thread. */
enum KubeBridgeDirection {
    IMPORT("import", "imported instances"),
    EXPORT("export", "exported endpoints"),
    CREATE("export", "created Services"),
    ISTIO("istio", "ServiceEntry endpoints");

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
                    case ISTIO -> settings.export().istio() != null;
                })
                .toList();
    }

    /** Returns true if this direction depends on the watch of a resource. A cluster without Istio must not stop the other ones. */
    boolean reads(KubeResource resource) {
        return resource != KubeResource.SERVICE_ENTRIES || this == ISTIO;
    }
}
