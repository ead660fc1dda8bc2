package io.serviceregistry.cli.kubernetes.model;

/**
 * A port of a Service or an EndpointSlice.
 *
 * @param name empty if the port is unnamed
 * @param protocol TCP, UDP or SCTP
 * @param appProtocol empty if not set
 */
public record KubePort(String name, int number, String protocol, String appProtocol) {
    public KubePort withNumber(int other) {
        return new KubePort(name, other, protocol, appProtocol);
    }
}
