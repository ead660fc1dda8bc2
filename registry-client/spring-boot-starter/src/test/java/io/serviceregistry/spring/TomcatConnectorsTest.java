package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.spring.ApplicationServers.ListenAddress;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.util.Map;
import javax.management.DynamicMBean;
import javax.management.JMException;
import javax.management.MBeanInfo;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class TomcatConnectorsTest {
    private final MBeanServer beans = MBeanServerFactory.newMBeanServer();

    @Test
    void choosesTheHttpConnectorThatOtherMachinesCanReach() throws JMException {
        assertThat(TomcatConnectors.find(beans)).isEmpty();

        connector(Map.of("protocol", "AJP/1.3", "port", 8009));
        connector(Map.of("protocol", "HTTP/1.1", "port", 8080, "address", InetAddress.getLoopbackAddress()));
        connector(Map.of("protocol", "HTTP/1.1", "port", 0, "localPort", 8443, "SSLEnabled", true));

        assertThat(TomcatConnectors.find(beans)).contains(new ListenAddress(8443, "https", null));
    }

    private void connector(Map<String, Object> attributes) throws JMException {
        Object bean = Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DynamicMBean.class},
                (proxy, method, arguments) -> method.getName().equals("getAttribute")
                        ? attributes.get((String) arguments[0])
                        : new MBeanInfo("Connector", "", null, null, null, null));
        beans.registerMBean(bean, new ObjectName("Catalina:type=Connector,port=" + attributes.get("port")));
    }
}
