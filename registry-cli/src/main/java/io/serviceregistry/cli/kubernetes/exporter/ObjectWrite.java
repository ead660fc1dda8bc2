package io.serviceregistry.cli.kubernetes.exporter;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.kubernetes.model.KubeExportObject;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import java.util.function.Predicate;

/** A planned write of one of the bridge's objects. */
sealed interface ObjectWrite<O extends KubeExportObject> {
    /** Returns true if the write must wait until those of its batch without this flag have been confirmed or rejected. */
    boolean last();

    /**
     * Creates or replaces an object.
     *
     * @param exists false for a new object, which is not forced, so that it conflicts with a foreign object of its name
     * @param isAsWritten returns false if the stored object has other content
     */
    record Apply<O extends KubeExportObject>(
            KubeName name, JsonNode json, boolean exists, Predicate<O> isAsWritten, boolean last)
            implements ObjectWrite<O> {}

    record Delete<O extends KubeExportObject>(O object, boolean last) implements ObjectWrite<O> {}
}
