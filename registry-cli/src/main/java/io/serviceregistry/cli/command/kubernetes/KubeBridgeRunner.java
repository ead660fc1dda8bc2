package io.serviceregistry.cli.command.kubernetes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.util.NetUtil;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.kubernetes.KubeBridge;
import io.serviceregistry.cli.kubernetes.KubeBridgeHealthServer;
import io.serviceregistry.cli.kubernetes.KubeBridgeMonitor;
import io.serviceregistry.cli.kubernetes.KubeBridgePurger;
import io.serviceregistry.cli.kubernetes.KubeClusterOwnership;
import io.serviceregistry.cli.kubernetes.api.KubeApiClient;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.api.KubeResourceWatcher;
import io.serviceregistry.cli.kubernetes.api.KubeStatusException;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubeServiceReader;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.text.Glob;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.CidrBlock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Runs the {@code kubernetes} command: validates its options, and then runs or purges the bridge. */
final class KubeBridgeRunner {
    private static final Path SERVICE_ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final Duration MAX_DURATION = Duration.ofDays(1);
    private static final String REGISTRY_NAME = "up to 255 letters, digits, '.', '_' or '-'";
    private static final String KUBE_NAME = "up to 63 lower-case letters, digits or '-'";

    /** Leaves room for a Service and a namespace in a host name. */
    private static final int MAX_DOMAIN_LENGTH = 125;

    private final CliInvocationContext session;
    private final KubernetesCliCommand options;

    KubeBridgeRunner(CliInvocationContext session, KubernetesCliCommand options) {
        this.session = session;
        this.options = options;
    }

    void run() {
        KubeBridgeSettings settings = settings();
        if (options.purge) {
            purge(settings);
            return;
        }
        var timing = new KubeResourceWatcher.Timing(
                duration("--relist-interval", options.relistInterval, Duration.ofSeconds(1)),
                duration("--watch-timeout", options.watchTimeout, Duration.ofSeconds(1)),
                duration("--retry-delay", options.retryDelay, Duration.ofMillis(10)));
        Duration ttl = duration("--ttl", options.ttl, Duration.ofSeconds(1));
        KubeApiClient api = apiClient();
        session.terminal().neverBlock();
        KubeBridgeMonitor monitor = new KubeBridgeMonitor(settings, this::log);
        Optional<KubeBridgeHealthServer> health =
                Optional.ofNullable(options.healthPort).map(port -> serveHealth(port, monitor));
        try (RegistryClient registry = session.connectLongLived();
                KubeBridge bridge = new KubeBridge(registry, api, settings, timing, session.clock(), this::log)) {
            bridge.run(ttl, ownership(registry, settings), monitor);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            health.ifPresent(KubeBridgeHealthServer::close);
        }
    }

    private KubeClusterOwnership ownership(RegistryClient registry, KubeBridgeSettings settings) {
        return new KubeClusterOwnership(
                registry, settings, options.takeOver.strip(), session.options().timeout());
    }

    private void purge(KubeBridgeSettings settings) {
        boolean exports = settings.export().isEnabled();
        boolean hasPodCredentials = session.variable("KUBERNETES_SERVICE_HOST").isPresent()
                && (options.tokenFile != null || Files.exists(SERVICE_ACCOUNT));
        KubeApiClient api = exports || options.api != null || hasPodCredentials ? apiClient() : null;
        try {
            ownership(session.client(), settings).checkPurge(api, session.clock(), this::log);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        KubeBridgePurger purger = new KubeBridgePurger(settings);
        int instances =
                purger.purgeInstances(session.client(), session.options().timeout());
        boolean istio = settings.export().istio() != null;
        int slices;
        int entries;
        try {
            slices = api != null && exports ? purger.purgeSlices(api) : 0;
            entries = api != null && istio ? purger.purgeServiceEntries(api) : 0;
        } catch (IOException e) {
            CliExitCode exitCode =
                    e instanceof KubeStatusException status && (status.code() == 401 || status.code() == 403)
                            ? CliExitCode.REFUSED
                            : CliExitCode.FAILED;
            throw new CliException(
                    exitCode,
                    "KUBERNETES",
                    "removed " + instances + " instances, but cannot delete the EndpointSlices"
                            + (istio ? " and ServiceEntries: " : ": ") + e.getMessage());
        }
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("cluster", settings.cluster())
                .put("instances", instances)
                .put("endpoint_slices", slices);
        session.print(
                istio ? json.put("service_entries", entries) : json,
                "Removed " + instances + " instances" + (istio ? ", " + entries + " ServiceEntries" : "") + " and "
                        + slices + " EndpointSlices of cluster " + settings.cluster());
    }

    private KubeBridgeSettings settings() {
        require(
                options.cluster.matches("[A-Za-z0-9._-]{1,63}"),
                "--cluster",
                options.cluster,
                "up to 63 letters, digits, '.', '_' or '-'");
        String namespace = options.namespace.value();
        require(KubeServiceReader.isRegistryName(namespace), "--namespace", namespace, REGISTRY_NAME);
        Set<String> kubeNamespaces = new TreeSet<>(stripped(options.kubeNamespaces));
        kubeNamespaces.forEach(each -> require(KubeName.isDnsLabel(each), "--kube-namespace", each, KUBE_NAME));
        Map<String, String> namespaceMap = new HashMap<>();
        for (String entry : stripped(options.namespaceMap)) {
            String[] names = entry.split("\\s*=\\s*", -1);
            require(
                    names.length == 2 && KubeName.isDnsLabel(names[0]) && KubeServiceReader.isRegistryName(names[1]),
                    "--map-namespace",
                    entry,
                    "a Kubernetes namespace and a registry namespace, such as shop=prod");
            require(
                    namespaceMap.put(names[0], names[1]) == null,
                    "--map-namespace",
                    entry,
                    "each Kubernetes namespace only once");
        }
        return new KubeBridgeSettings(
                options.cluster,
                kubeNamespaces.isEmpty() ? Set.of(KubeResource.ALL_NAMESPACES) : kubeNamespaces,
                namespace,
                namespaceMap,
                export(kubeNamespaces),
                duration("--removal-delay", options.removalDelay, Duration.ZERO),
                duration("--mass-deletion-delay", options.massDeletionDelay, Duration.ZERO));
    }

    private KubeBridgeSettings.Export export(Set<String> kubeNamespaces) {
        List<CidrBlock> networks = stripped(options.allowedNetworks).stream()
                .map(text -> CidrBlock.parse(text).orElseThrow(() -> invalid("--allow-cidr", text, CidrBlock.SYNTAX)))
                .toList();
        List<Glob> patterns = new ArrayList<>();
        for (String glob : stripped(options.createPatterns)) {
            require(
                    glob.matches("[A-Za-z0-9._*-]+"),
                    "--create-services",
                    glob,
                    "a service name, in which * matches any text");
            patterns.add(new Glob(glob));
        }
        if (!patterns.isEmpty() && networks.isEmpty()) {
            throw usage("--create-services needs --allow-cidr");
        }
        String namespace = options.createNamespace;
        require(KubeName.isDnsLabel(namespace), "--create-in", namespace, KUBE_NAME);
        require(
                patterns.isEmpty() || kubeNamespaces.isEmpty() || kubeNamespaces.contains(namespace),
                "--create-in",
                namespace,
                "one of the namespaces of --kube-namespace");
        return new KubeBridgeSettings.Export(networks, patterns, namespace, istio());
    }

    private KubeBridgeSettings.@Nullable Istio istio() {
        String region = options.istioRegion.strip();
        if (options.istioDomain == null) {
            if (!region.isEmpty()) {
                throw usage("--istio-region needs --istio-domain");
            }
            return null;
        }
        if (options.allowedNetworks.isEmpty()) {
            throw usage("--istio-domain needs --allow-cidr");
        }
        String domain = options.istioDomain.strip().toLowerCase(Locale.ROOT).replaceAll("^\\.|\\.$", "");
        List<String> labels = List.of(domain.split("\\.", -1));
        require(
                domain.length() <= MAX_DOMAIN_LENGTH && labels.stream().allMatch(KubeName::isDnsLabel),
                "--istio-domain",
                options.istioDomain,
                "a DNS name of up to " + MAX_DOMAIN_LENGTH + " characters, such as registry.internal");
        require(!labels.get(0).equals("svc"), "--istio-domain", domain, "a domain other than that of the Services");
        require(region.matches("[A-Za-z0-9._-]{0,63}"), "--istio-region", region, "a region, such as eu-west-1");
        return new KubeBridgeSettings.Istio(domain, region);
    }

    /** Uses the credentials of the pod only for the API server of the pod, so that they are never sent to another address. */
    private KubeApiClient apiClient() {
        boolean inPod = options.api == null;
        URI server = parseServer(options.api == null ? podServer() : options.api);
        Path ca = options.ca == null && inPod ? SERVICE_ACCOUNT.resolve("ca.crt") : options.ca;
        Path token = options.tokenFile == null && inPod ? SERVICE_ACCOUNT.resolve("token") : options.tokenFile;
        if (token != null) {
            if (server.getScheme().equals("http") && !isLoopback(server.getHost())) {
                throw usage("--kube-token-file needs an https:// URL in --kube-api, unless the address is loopback");
            }
            try {
                var unused = KubeApiClient.readToken(token);
            } catch (IOException e) {
                throw usage("--kube-token-file: " + e.getMessage());
            }
        }
        SSLContext tls;
        try {
            tls = ca == null ? null : ClientTls.trusting(ca).loadSslContext();
        } catch (IllegalArgumentException e) {
            throw usage("--kube-ca: " + e.getMessage());
        }
        return new KubeApiClient(
                server,
                tls,
                token,
                duration("--kube-timeout", options.kubeTimeout, Duration.ofMillis(100)),
                session.clock());
    }

    private String podServer() {
        String host = session.variable("KUBERNETES_SERVICE_HOST")
                .orElseThrow(
                        () -> usage("not running in a pod (KUBERNETES_SERVICE_HOST is not set): pass --kube-api URL"));
        return "https://" + (host.contains(":") ? '[' + host + ']' : host) + ':'
                + session.variable("KUBERNETES_SERVICE_PORT").orElse("443");
    }

    private static URI parseServer(String text) {
        try {
            URI uri = new URI(text.strip());
            if (("https".equals(uri.getScheme()) || "http".equals(uri.getScheme()))
                    && uri.getHost() != null
                    && uri.getPort() <= 65_535
                    && uri.getRawUserInfo() == null
                    && uri.getRawQuery() == null
                    && uri.getRawFragment() == null) {
                return uri;
            }
        } catch (URISyntaxException ignored) {
            // Reported below without the text, which may contain a password.
        }
        throw usage(
                "--kube-api is invalid (expected: a URL without credentials or a query, such as https://10.0.0.1:6443)");
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost")
                || CidrBlock.parse(host)
                        .filter(block -> block.base().isLoopbackAddress())
                        .isPresent();
    }

    private KubeBridgeHealthServer serveHealth(int port, KubeBridgeMonitor monitor) {
        require(port >= 0 && port <= 65_535, "--health-port", port, "0 to 65535");
        InetAddress address = CidrBlock.findAddress(options.healthBind)
                .orElseThrow(() -> invalid("--health-bind", options.healthBind, "an IP address"));
        try {
            KubeBridgeHealthServer server = new KubeBridgeHealthServer(new InetSocketAddress(address, port), monitor);
            log("Health endpoint at http://" + NetUtil.toSocketAddressString(options.healthBind, server.port()));
            return server;
        } catch (IOException e) {
            throw new CliException(CliExitCode.FAILED, "PORT_BUSY", "--health-port " + port + ": " + e.getMessage());
        }
    }

    private static List<String> stripped(List<String> values) {
        return values.stream().map(String::strip).toList();
    }

    private static Duration duration(String option, Duration value, Duration min) {
        require(
                value.compareTo(min) >= 0 && value.compareTo(MAX_DURATION) <= 0,
                option,
                HumanDuration.format(value),
                HumanDuration.format(min) + " to " + HumanDuration.format(MAX_DURATION));
        return value;
    }

    private static void require(boolean valid, String option, Object value, String expected) {
        if (!valid) {
            throw invalid(option, value, expected);
        }
    }

    private static CliException invalid(String option, Object value, String expected) {
        return usage(option + " '" + value + "' (expected: " + expected + ')');
    }

    private static CliException usage(String message) {
        return new CliException(CliExitCode.USAGE, "USAGE", message);
    }

    private void log(String message) {
        session.terminal()
                .notice(session.clock().now().truncatedTo(ChronoUnit.SECONDS) + " " + TerminalEscaper.escape(message));
    }
}
