package io.serviceregistry.spring;

import io.serviceregistry.client.InstanceSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;

/**
 * What an application sets. The descriptions are those that an IDE shows.
 *
 * @param enabled Whether the application uses the registry at all.
 * @param addresses Nodes of the registry, host:port. Any of them will do; others are learned from the cluster.
 * @param ca PEM file with the roots that vouch for the nodes. With it the application speaks TLS to them.
 * @param cert PEM file with a certificate that names the application to the nodes. Needs ca.
 * @param key PEM file with its key. The certificate's file by default.
 * @param token Token of the registry, or a JWT.
 * @param tokenFile File with the token, instead. A change counts without a restart.
 * @param namespace Namespace that the application is registered in and finds others in.
 * @param registration How the application is registered.
 * @param instance What others learn of this instance.
 * @param discovery How others are found.
 */
@ConfigurationProperties("serviceregistry")
record ServiceRegistryProperties(
        @DefaultValue("true") boolean enabled,

        @DefaultValue({"127.0.0.1:7401", "127.0.0.1:7402", "127.0.0.1:7403"})
        List<String> addresses,

        @Nullable Path ca,
        @Nullable Path cert,
        @Nullable Path key,
        @Nullable String token,
        @Nullable Path tokenFile,

        @DefaultValue("default") String namespace,
        @DefaultValue Registering registration,
        @DefaultValue Self instance,
        @DefaultValue Finding discovery) {
    /** Without the token. */
    @Override
    public String toString() {
        return "serviceregistry at " + addresses;
    }

    /**
     * How the application is registered.
     *
     * @param enabled Whether the application registers itself.
     * @param requiredWithin Time within which the application is to be registered, or else refuses to start. By default it starts in
     *     any case, and registers as soon as the registry answers.
     * @param drain How long the application takes calls as usual after it has said that it leaves, so that callers hear of it.
     * @param healthCheck Whether the application reports DOWN or OUT_OF_SERVICE while its Actuator health does.
     * @param healthGroup Actuator health group to check, such as readiness. All health indicators by default.
     * @param healthInterval Time between two health checks.
     * @param healthTimeout Time after which an unfinished health check counts as DOWN.
     */
    record Registering(
            @DefaultValue("true") boolean enabled,
            @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration requiredWithin,

            @DefaultValue("2s") @DurationUnit(ChronoUnit.SECONDS)
            Duration drain,

            @DefaultValue("true") boolean healthCheck,
            @Nullable String healthGroup,

            @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
            Duration healthInterval,

            @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
            Duration healthTimeout) {}

    /**
     * What others learn of this instance.
     *
     * @param id Name of the instance within its service. Host and port by default.
     * @param host Host or address where others reach it. By default server.address, or else the first address of this machine that
     *     is not a loopback one.
     * @param port Port where others reach it, if it is not the port of its web server or gRPC server.
     * @param scheme Scheme of its address. By default https if the web server has a certificate, or else http; grpc without a
     *     web server.
     * @param managementUrl Address of the actuator. Found out by default.
     * @param zone Failure domain.
     * @param weight Share of the calls relative to its peers, for callers that go by it.
     * @param tags Free labels.
     * @param metadata Free pairs.
     * @param ttl Time without a sign of life after which others stop calling it.
     */
    record Self(
            @Nullable String id,
            @Nullable String host,
            @Nullable Integer port,
            @Nullable String scheme,
            @Nullable String managementUrl,
            @DefaultValue("") String zone,
            @DefaultValue("" + InstanceSpec.DEFAULT_WEIGHT) int weight,
            @DefaultValue Set<String> tags,
            @DefaultValue Map<String, String> metadata,

            @DefaultValue("15s") @DurationUnit(ChronoUnit.SECONDS)
            Duration ttl) {}

    /**
     * How others are found.
     *
     * @param enabled Whether other applications are found through the registry.
     * @param cacheDirectory Directory that remembers the instances found, for a start while the registry is away.
     * @param heartbeatInterval Time between two of Spring Cloud's heartbeat events, after which gateways look for new services. 0
     *     disables them.
     */
    record Finding(
            @DefaultValue("true") boolean enabled,
            @Nullable Path cacheDirectory,

            @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS)
            Duration heartbeatInterval) {}
}
