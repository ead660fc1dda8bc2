package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.metrics.RegistryClientMetrics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.config.LoadBalancerCacheAutoConfiguration;
import org.springframework.mock.web.MockServletContext;

/** Tests which beans the auto-configuration creates. Needs no registry, because the client connects lazily. */
class AutoConfigurationTest {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withInitializer(new SpringCloudDefaults())
            .withConfiguration(AutoConfigurations.of(
                    ApplicationAvailabilityAutoConfiguration.class,
                    UtilAutoConfiguration.class,
                    ServiceRegistryAutoConfiguration.class,
                    RegistrationAutoConfiguration.class,
                    DiscoveryAutoConfiguration.class,
                    LoadBalancerCacheAutoConfiguration.class,
                    HealthOfBoot3.class,
                    HealthOfBoot4.class));

    @Test
    void createsAllBeansByDefault() {
        application.run(context -> assertThat(context)
                .hasSingleBean(RegistryClient.class)
                .hasSingleBean(RegistryClientMetrics.class)
                .hasSingleBean(ApplicationRegistration.class)
                .hasSingleBean(Registration.class)
                .hasSingleBean(ServiceRegistry.class)
                .hasSingleBean(AutoServiceRegistration.class)
                .hasSingleBean(DiscoveryClient.class)
                .hasSingleBean(ReactiveDiscoveryClient.class)
                .hasBean("serviceregistryHealthIndicator"));
    }

    @Test
    void createsNoBeansIfDisabled() {
        application
                .withPropertyValues("serviceregistry.enabled=false")
                .run(context -> assertThat(context)
                        .hasNotFailed()
                        .doesNotHaveBean(RegistryClient.class)
                        .doesNotHaveBean(ApplicationRegistration.class)
                        .doesNotHaveBean(DiscoveryClient.class)
                        .doesNotHaveBean("serviceregistryHealthIndicator"));
    }

    @Test
    void eachPartCanBeDisabledByItself() {
        application
                .withPropertyValues(
                        "serviceregistry.registration.enabled=false", "management.health.serviceregistry.enabled=false")
                .run(context -> assertThat(context)
                        .hasSingleBean(DiscoveryClient.class)
                        .doesNotHaveBean(ApplicationRegistration.class)
                        .doesNotHaveBean("serviceregistryHealthIndicator"));
        application
                .withPropertyValues("serviceregistry.discovery.enabled=false")
                .run(context -> assertThat(context)
                        .hasSingleBean(ApplicationRegistration.class)
                        .doesNotHaveBean(DiscoveryClient.class));
    }

    @Test
    void honorsSpringCloudsEnabledProperties() {
        application
                .withPropertyValues(
                        "spring.cloud.discovery.enabled=false",
                        "spring.cloud.service-registry.auto-registration.enabled=false")
                .run(context -> assertThat(context)
                        .hasSingleBean(RegistryClient.class)
                        .doesNotHaveBean(ApplicationRegistration.class)
                        .doesNotHaveBean(DiscoveryClient.class));
    }

    @Test
    void theLoadBalancerCacheIsOffUnlessEnabled() {
        application.run(context ->
                assertThat(context.getBean(LoadBalancerCacheManager.class)).isInstanceOf(NoOpLoadBalancerCache.class));
        application
                .withPropertyValues("spring.cloud.loadbalancer.cache.enabled=true")
                .run(context -> assertThat(context.getBean(LoadBalancerCacheManager.class))
                        .isNotInstanceOf(NoOpLoadBalancerCache.class));
    }

    @Test
    void anotherSourceOfInstancesKeepsItsCache() {
        application
                .withPropertyValues("serviceregistry.discovery.enabled=false")
                .run(context -> assertThat(context.getBean(LoadBalancerCacheManager.class))
                        .isNotInstanceOf(NoOpLoadBalancerCache.class));
    }

    @Test
    void theDefaultPropertiesOfTheApplicationWin() {
        try (var context = new SpringApplicationBuilder(UtilAutoConfiguration.class)
                .web(WebApplicationType.NONE)
                .properties(SpringCloudDefaults.CACHE + "=true")
                .run()) {
            assertThat(context.getEnvironment().getProperty(SpringCloudDefaults.CACHE))
                    .isEqualTo("true");
        }
    }

    @Test
    void theLoadBalancerZoneDefaultsToTheInstanceZone() {
        application
                .withPropertyValues("serviceregistry.instance.zone=eu-1")
                .run(context -> assertThat(context.getEnvironment().getProperty("spring.cloud.loadbalancer.zone"))
                        .isEqualTo("eu-1"));
    }

    @Test
    void heartbeatsRunUnlessTheirIntervalIsZero() {
        application.run(
                context -> assertThat(context.getBean(HeartbeatPublisher.class).isRunning())
                        .isTrue());
        application
                .withPropertyValues("serviceregistry.discovery.heartbeat-interval=0")
                .run(context -> assertThat(
                                context.getBean(HeartbeatPublisher.class).isRunning())
                        .isFalse());
    }

    @Test
    void registrationNeedsNeitherSpringCloudNorActuator() {
        application
                .withClassLoader(new FilteredClassLoader(
                        "org.springframework.cloud.client",
                        "org.springframework.boot.actuate",
                        "org.springframework.boot.health"))
                .run(context -> assertThat(context)
                        .hasSingleBean(ApplicationRegistration.class)
                        .doesNotHaveBean("registryRegistration")
                        .doesNotHaveBean("followedServices")
                        .doesNotHaveBean("serviceregistryHealthIndicator"));
    }

    @Test
    void theRegistrationOfAnotherStarterTakesPrecedence() {
        application
                .withBean(SpringCloudContractClusterTest.Sidecar.class)
                .run(context -> assertThat(context.getBean(Registration.class).getServiceId())
                        .isEqualTo("sidecar"));
    }

    @Test
    void aMockWebEnvironmentIsNotRegistered() {
        application
                .withBean("servletContext", MockServletContext.class)
                .withPropertyValues(
                        "serviceregistry.instance.port=443", "serviceregistry.registration.required-within=1")
                .run(context -> assertThat(
                                context.getBean(LocalRegistrations.class).all())
                        .isEmpty());
    }

    @Test
    void propertiesAreNormalizedWhenTheyAreBound() {
        application
                .withPropertyValues(
                        "serviceregistry.registration.drain=10", "serviceregistry.instance.id=${NO_POD_NAME:}")
                .run(context -> {
                    ServiceRegistryProperties properties = context.getBean(ServiceRegistryProperties.class);
                    assertThat(properties.registration().drain()).hasSeconds(10);
                    assertThat(properties.instance().id()).isNull();
                });
    }

    @Test
    void reportsAMissingCaFileByProperty() {
        application
                .withPropertyValues("serviceregistry.ca=/nowhere/ca.pem")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("serviceregistry.ca", "does not exist"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"serviceregistry.token-file", "serviceregistry.cert", "serviceregistry.key"})
    void reportsUnusableCredentialsByProperty(String property) {
        application
                .withPropertyValues(property + "=/nowhere")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(property));
    }

    @Test
    void theTokenIsNotPrinted() {
        application
                .withPropertyValues("serviceregistry.token=secret")
                .run(context -> assertThat(
                                context.getBean(ServiceRegistryProperties.class).toString())
                        .doesNotContain("secret"));
    }

    @Test
    void reportsAnInvalidAddressByProperty() {
        application
                .withPropertyValues("serviceregistry.addresses=registry-1:7401, http://registry-2")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("serviceregistry.addresses")
                        .hasMessageContaining("http://registry-2 (expected: host:port)"));
    }

    @ParameterizedTest
    @CsvSource({
        "discovery.cluster=west, discovery.failover=true, serviceregistry.discovery.failover is set too",
        "discovery.failover=true, discovery.services.orders.min-healthy=0, serviceregistry.discovery.services.orders.min-healthy",
        "clusters.west.token=secret, clusters.west.ca=/missing/ca.pem, serviceregistry.clusters.west.ca",
        "clusters.west.token=, clusters.west.token-file=/missing/token, serviceregistry.clusters.west.token-file"
    })
    void reportsInvalidClusterSettingsByProperty(String first, String second, String message) {
        application
                .withPropertyValues("serviceregistry." + first, "serviceregistry." + second)
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(message));
    }
}
