package io.serviceregistry.spring;

import io.serviceregistry.spring.ApplicationServers.ListenAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the port of a standalone Tomcat from JMX. The Servlet API does not expose the port before the first request. */
final class TomcatConnectors {
    private static final Logger LOG = LoggerFactory.getLogger(TomcatConnectors.class);

    private TomcatConnectors() {}

    /** Returns the HTTP connector with the lowest port, and prefers those that other machines can reach. */
    static Optional<ListenAddress> find(MBeanServer beans) {
        List<ListenAddress> listeners = new ArrayList<>();
        try {
            for (ObjectName name : beans.queryNames(new ObjectName("*:type=Connector,*"), null)) {
                String protocol = String.valueOf(beans.getAttribute(name, "protocol"));
                int port = beans.getAttribute(name, "localPort") instanceof Integer bound && bound > 0
                        ? bound
                        : (Integer) beans.getAttribute(name, "port");
                if (port > 0 && !protocol.toLowerCase(Locale.ROOT).contains("ajp")) {
                    listeners.add(new ListenAddress(
                            port,
                            Boolean.TRUE.equals(beans.getAttribute(name, "SSLEnabled")) ? "https" : "http",
                            beans.getAttribute(name, "address") instanceof InetAddress address ? address : null));
                }
            }
        } catch (JMException | RuntimeException e) {
            LOG.warn("Failed to read the connectors of the servlet container: {}", e.toString());
            return Optional.empty();
        }
        return listeners.stream()
                .min(Comparator.comparing(TomcatConnectors::isLoopback).thenComparing(ListenAddress::port));
    }

    private static boolean isLoopback(ListenAddress listener) {
        return listener.address() != null && listener.address().isLoopbackAddress();
    }
}
