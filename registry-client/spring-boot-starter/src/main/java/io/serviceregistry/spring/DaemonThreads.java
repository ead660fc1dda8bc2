package io.serviceregistry.spring;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/** Creates the starter's schedulers. They are not beans, because an executor bean would replace Spring Boot's default one. */
final class DaemonThreads {
    private DaemonThreads() {}

    static ScheduledExecutorService scheduler(String namePrefix, int threads) {
        CustomizableThreadFactory factory = new CustomizableThreadFactory(namePrefix);
        factory.setDaemon(true);
        return Executors.newScheduledThreadPool(threads, factory);
    }
}
