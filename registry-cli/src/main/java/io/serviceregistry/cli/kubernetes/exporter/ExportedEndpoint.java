package io.serviceregistry.cli.kubernetes.exporter;

/**
 * The state of an exported endpoint.
 *
 * @param zone empty if there is none
 * @param serviceUid the Service that owns the endpoint's slice. A slice must be rewritten if its Service was deleted and created again
 */
record ExportedEndpoint(boolean ready, boolean serving, boolean terminating, String zone, String serviceUid) {
    ExportedEndpoint withServiceUid(String uid) {
        return new ExportedEndpoint(ready, serving, terminating, zone, uid);
    }
}
