package interop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** An application that loads its configuration from Consul, and prints one property at startup and after every refresh. */
@EnableAutoConfiguration
class ConfigClient {
    private final Environment settings;

    ConfigClient(Environment settings) {
        this.settings = settings;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(ConfigClient.class, arguments);
    }

    @EventListener({ApplicationReadyEvent.class, RefreshScopeRefreshedEvent.class})
    void print() {
        System.out.println("greeting=" + settings.getProperty("greeting"));
    }
}
