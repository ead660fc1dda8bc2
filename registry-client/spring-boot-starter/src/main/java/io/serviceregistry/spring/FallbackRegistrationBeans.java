package io.serviceregistry.spring;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Makes the registration beans of another starter primary, so that an application can keep the Consul or Eureka starter during a migration.
 */
final class FallbackRegistrationBeans implements BeanFactoryPostProcessor {

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        preferOther(beans, Registration.class, CloudRegistration.class);
        preferOther(beans, ServiceRegistry.class, CloudServiceRegistry.class);
        preferOther(beans, AutoServiceRegistration.class, CloudRegistrationHooks.class);
    }

    private static <T> void preferOther(ConfigurableListableBeanFactory beans, Class<T> type, Class<? extends T> own) {
        List<String> ownNames = List.of(beans.getBeanNamesForType(own, true, false));
        List<BeanDefinition> others = Stream.of(beans.getBeanNamesForType(type, true, false))
                .filter(name -> !ownNames.contains(name) && beans.containsBeanDefinition(name))
                .map(beans::getBeanDefinition)
                .filter(BeanDefinition::isAutowireCandidate)
                .toList();
        if (others.size() == 1) {
            others.get(0).setPrimary(true);
        }
    }
}
