package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.Check;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.ReportedStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command-line arguments that describe the instance to register. Lengths and counts are validated by the server. */
public final class InstanceSpecArguments {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    private String service = "";

    @Option(names = "--id", required = true, paramLabel = "ID", description = "Instance id, unique within the service.")
    private String id = "";

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Option(
            names = "--endpoint",
            paramLabel = "[NAME=]URI",
            converter = EndpointOptionParser.class,
            description = "Address of the instance, such as http://10.0.0.7:8080. Repeatable; the first is the"
                    + " primary endpoint.")
    private List<Endpoint> endpoints = new ArrayList<>();

    @Option(
            names = "--ttl",
            paramLabel = "DURATION|none",
            converter = DurationOrKeyword.Ttl.class,
            description = "Time after which the lease expires unless it is renewed. With 'none', the instance stays"
                    + " until it is deregistered. Default: 15s, or none if --probe is used without" + " --keep-alive.")
    private @Nullable DurationOrKeyword ttl;

    @Option(
            names = "--remove-after",
            paramLabel = "DURATION|never",
            converter = DurationOrKeyword.RemoveAfter.class,
            description = "Time between the expiry of the lease and the removal of the instance. Default: 60s.")
    private @Nullable DurationOrKeyword removeAfter;

    @Option(names = "--meta", paramLabel = "KEY=VALUE", description = "Metadata entry. Repeatable.")
    private Map<String, String> metadata = new LinkedHashMap<>();

    @Option(names = "--tag", paramLabel = "TAG", description = "Tag of the instance. Repeatable.")
    private List<String> tags = new ArrayList<>();

    @Option(
            names = "--exclusive-tag",
            paramLabel = "TAG",
            description = "Tag that only one instance of the service has at a time, while it is UP. Repeatable.")
    private List<String> exclusiveTags = new ArrayList<>();

    @Option(names = "--zone", paramLabel = "ZONE", description = "Zone (failure domain) of the instance.")
    private String zone = "";

    @Option(
            names = "--weight",
            paramLabel = "N",
            defaultValue = "100",
            description = "Load-balancing weight, relative to the other instances. Default: ${DEFAULT-VALUE}.")
    private int weight = InstanceSpec.DEFAULT_WEIGHT;

    @Option(
            names = "--warmup",
            paramLabel = "DURATION",
            description =
                    "Time over which balancers raise the instance's share after it becomes healthy. Default: none.")
    private @Nullable Duration warmup;

    @Option(
            names = "--status",
            paramLabel = "STATUS",
            defaultValue = "UP",
            description = "Initial status: STARTING, UP, DOWN, OUT_OF_SERVICE or DRAINING. Default: ${DEFAULT-VALUE}.")
    private ReportedStatus status = ReportedStatus.UP;

    @Option(
            names = "--check",
            paramLabel = "NAME=RESULT[:OUTPUT]",
            converter = CheckResultOptionParser.class,
            description = "Self-reported health check, with its result (passing, warning or critical) and optional"
                    + " output. Repeatable.")
    private List<Check> checks = new ArrayList<>();

    /** Builds the instance spec. An instance that has probes and is not kept alive has no TTL unless {@code --ttl} is given. */
    public InstanceSpec spec(ProbeOptions probes, boolean renewed) {
        Duration defaultTtl = probes.isGiven() && !renewed ? null : LeasePolicy.DEFAULT.ttl();
        InstanceSpec spec = new InstanceSpec(
                        new InstanceKey(namespace.value(), service, id),
                        endpoints,
                        metadata,
                        new LinkedHashSet<>(tags),
                        zone,
                        weight,
                        status,
                        probes.allChecks(checks),
                        new LeasePolicy(
                                ttl == null ? defaultTtl : ttl.duration(),
                                removeAfter == null ? LeasePolicy.DEFAULT.removeAfter() : removeAfter.duration()))
                .withExclusiveTags(new LinkedHashSet<>(exclusiveTags));
        return warmup == null ? spec : spec.withWarmup(warmup);
    }
}
