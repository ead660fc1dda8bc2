package io.serviceregistry.spring;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;

/**
 * The {@code serviceregistry.election} properties. IDEs show the parameter descriptions as help, so they must be plain text.
 *
 * @param enabled Whether the application takes part in a leader election.
 * @param name Name of the election's lock. Defaults to 'spring.application.name'.
 * @param value Text that others can read from the lock while this instance is the leader. Defaults to 'serviceregistry.instance.id', or
 *     else the IP address of this machine.
 * @param ttl Time after which a leader that has crashed or is cut off is replaced (1s to 24h).
 */
@ConfigurationProperties("serviceregistry.election")
record ElectionProperties(
        @DefaultValue("false") boolean enabled,
        @Nullable String name,
        @Nullable String value,

        @DefaultValue("15s") @DurationUnit(ChronoUnit.SECONDS)
        Duration ttl) {}
