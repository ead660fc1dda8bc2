package io.serviceregistry.cli.command.kubernetes;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.NamespaceOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the {@code kubernetes} command. The logic is in {@link KubeBridgeRunner}, because every command loads this class. */
@Command(
        name = "kubernetes",
        description = {
            "Run a bridge between a Kubernetes cluster and the registry.",
            "Registers the pods of Services with the annotation serviceregistry.io/import=true. With --allow-cidr, also"
                    + " writes the EndpointSlices of Services with serviceregistry.io/export=true and no selector.",
            "The bridge runs until it is interrupted. Its copies remain when it stops."
        })
public final class KubernetesCliCommand extends CliCommand {
    @Option(
            names = "--cluster",
            required = true,
            paramLabel = "NAME",
            description = "Name of the Kubernetes cluster in instance ids and metadata: up to 63 letters, digits,"
                    + " '.', '_' or '-'. Run one bridge for each name.")
    String cluster = "";

    @Option(
            names = "--take-over",
            paramLabel = "ID",
            description = "Take the name from the Kubernetes cluster with this id, and deregister its pods.")
    String takeOver = "";

    @Option(
            names = "--kube-api",
            paramLabel = "URL",
            description = "URL of the API server. With http://, a token is allowed only for a loopback address."
                    + " Default: KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT.")
    @Nullable
    String api;

    @Option(
            names = "--kube-ca",
            paramLabel = "FILE",
            description =
                    "PEM file with the CA of the API server, read at startup. Default: the pod's ca.crt; with --kube-api, the JVM's trust store.")
    @Nullable
    Path ca;

    @Option(
            names = "--kube-token-file",
            paramLabel = "FILE",
            description =
                    "File with the token for the API server, read for each request. Default: that of the pod; with --kube-api, none.")
    @Nullable
    Path tokenFile;

    @Option(
            names = "--kube-namespace",
            split = ",",
            paramLabel = "NAME",
            description = "Kubernetes namespaces to watch. Default: all.")
    List<String> kubeNamespaces = new ArrayList<>();

    @Mixin
    NamespaceOption namespace = new NamespaceOption();

    @Option(
            names = "--map-namespace",
            split = ",",
            paramLabel = "KUBE=REGISTRY",
            description = "Registry namespace for the Services of a Kubernetes namespace, instead of --namespace.")
    List<String> namespaceMap = new ArrayList<>();

    @Option(
            names = "--allow-cidr",
            split = ",",
            paramLabel = "CIDR",
            description = "Export the instances whose addresses are in these networks. Default: export nothing.")
    List<String> allowedNetworks = new ArrayList<>();

    @Option(
            names = "--create-services",
            split = ",",
            paramLabel = "PATTERN",
            description =
                    "Create a Service for each matching registry service; * matches any text. Needs --allow-cidr.")
    List<String> createPatterns = new ArrayList<>();

    @Option(
            names = "--create-in",
            paramLabel = "NAME",
            description = "Kubernetes namespace of created Services. Default: default.")
    String createNamespace = "default";

    @Option(
            names = "--istio-domain",
            paramLabel = "DOMAIN",
            description = "Write an Istio ServiceEntry with the host SERVICE.NAMESPACE.DOMAIN for each exported Service"
                    + " with serviceregistry.io/service-entry=true. Needs --allow-cidr. Default: disabled.")
    @Nullable
    String istioDomain;

    @Option(
            names = "--istio-region",
            paramLabel = "NAME",
            description = "Istio region of the instances that lack the metadata entry 'region'. Default: none.")
    String istioRegion = "";

    @Option(
            names = "--health-port",
            paramLabel = "PORT",
            description = "Port for /healthz, /readyz and /metrics, or 0 for any free port. Default: disabled.")
    @Nullable
    Integer healthPort;

    @Option(
            names = "--health-bind",
            paramLabel = "ADDRESS",
            description = "IP address of the health port. Default: 0.0.0.0.")
    String healthBind = "0.0.0.0";

    @Option(
            names = "--mass-deletion-delay",
            paramLabel = "DURATION",
            description =
                    "Time that copies remain if a list lacks more than half of them, and at least five. Default: 5m.")
    Duration massDeletionDelay = Duration.ofMinutes(5);

    @Option(
            names = "--removal-delay",
            paramLabel = "DURATION",
            description = "Time that a vanished endpoint may take to appear in another slice. Default: 1s.")
    Duration removalDelay = Duration.ofSeconds(1);

    @Option(
            names = "--relist-interval",
            paramLabel = "DURATION",
            description = "Interval at which all Services and EndpointSlices are listed again. Default: 5m.")
    Duration relistInterval = Duration.ofMinutes(5);

    @Option(
            names = "--watch-timeout",
            paramLabel = "DURATION",
            description = "Duration of one watch request. Default: 1m.")
    Duration watchTimeout = Duration.ofMinutes(1);

    @Option(
            names = "--kube-timeout",
            paramLabel = "DURATION",
            description =
                    "Timeout of a request to the API server. A watch gets it in addition to --watch-timeout. Default: 30s.")
    Duration kubeTimeout = Duration.ofSeconds(30);

    @Option(
            names = "--retry-delay",
            paramLabel = "DURATION",
            description = "Longest delay between attempts to reach the API server. Default: 10s.")
    Duration retryDelay = Duration.ofSeconds(10);

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "TTL of the instance that shows the status of the bridge. Default: 15s.")
    Duration ttl = Duration.ofSeconds(15);

    @Option(
            names = "--purge",
            description =
                    "Deregister the imported instances and exit. With --allow-cidr, also delete the exported objects, except Services.")
    boolean purge;

    @Override
    protected void execute() {
        new KubeBridgeRunner(session, this).run();
    }
}
