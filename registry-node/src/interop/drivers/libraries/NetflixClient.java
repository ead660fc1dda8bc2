package interop;

import com.netflix.appinfo.ApplicationInfoManager;
import com.netflix.appinfo.InstanceInfo.InstanceStatus;
import com.netflix.appinfo.MyDataCenterInstanceConfig;
import com.netflix.appinfo.providers.EurekaConfigBasedInstanceInfoProvider;
import com.netflix.discovery.DefaultEurekaClientConfig;
import com.netflix.discovery.DiscoveryClient;
import com.netflix.discovery.shared.transport.jersey3.Jersey3TransportClientFactories;
import java.util.List;
import java.util.Map;

/** Test driver for Netflix's eureka-client. Limited to one per JVM, because it is configured by system properties. */
final class NetflixClient implements Client {
    private final ApplicationInfoManager self;
    private final DiscoveryClient client;

    NetflixClient(Start start) {
        Map<String, Object> settings = Map.of(
                "name", start.service(),
                "vipAddress", start.service(),
                "port", start.port(),
                "serviceUrl.default", start.registry(),
                "lease.duration", start.ttlSeconds(),
                "lease.renewalInterval", 1,
                "client.refresh.interval", Integer.getInteger("interop.fetch.seconds", 1),
                "appinfo.replicate.interval", 1);
        settings.forEach((key, value) -> System.setProperty("eureka." + key, value.toString()));
        MyDataCenterInstanceConfig instance = new MyDataCenterInstanceConfig() {
            @Override
            public String getHostName(boolean refresh) {
                return start.host();
            }

            @Override
            public String getIpAddress() {
                return start.host();
            }
        };
        self = new ApplicationInfoManager(instance, new EurekaConfigBasedInstanceInfoProvider(instance).get());
        client = new DiscoveryClient(
                self, new DefaultEurekaClientConfig(), Jersey3TransportClientFactories.getInstance());
        healthy(true);
    }

    @Override
    public List<String> find(String service) {
        return client.getInstancesByVipAddress(service, false).stream()
                .map(instance -> instance.getHostName() + ':' + instance.getPort())
                .toList();
    }

    @Override
    public void healthy(boolean healthy) {
        self.setInstanceStatus(healthy ? InstanceStatus.UP : InstanceStatus.DOWN);
    }

    @Override
    public void maintenance(boolean on) {
        throw new UnsupportedOperationException("the library sets no overrides");
    }

    @Override
    public void stop() {
        client.shutdown();
    }
}
