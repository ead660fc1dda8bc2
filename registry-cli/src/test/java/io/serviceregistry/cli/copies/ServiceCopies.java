package io.serviceregistry.cli.copies;

import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.serviceregistry.cli.agent.AgentProcess;
import io.serviceregistry.cli.kubernetes.FakeKubeApiServer;
import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ClusterDiscovery;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.balance.Balancer;
import io.serviceregistry.client.balance.Candidate;
import io.serviceregistry.client.internal.admin.Token;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the programs that keep a copy of services, all with one token. */
final class ServiceCopies implements AutoCloseable {
    private final Path directory;
    private final List<String> options = new ArrayList<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final RegistryClient client;
    private final Channel xdsChannel;
    private final AgentProcess agent;

    ServiceCopies(Path directory, List<String> addresses, @Nullable Token token) throws IOException {
        this.directory = directory;
        options.add("--address=" + String.join(",", addresses));
        RegistryClient.Builder builder = RegistryClient.builder().addresses(addresses);
        var channel = Grpc.newChannelBuilder(addresses.get(0), InsecureChannelCredentials.create());
        if (token != null) {
            options.add("--token-file=" + Files.writeString(directory.resolve("copies.token"), token.text()));
            builder.token(token::text);
            channel.intercept(AuthFixtures.bearerInterceptor(token.text()));
        }
        client = own(builder.build());
        ManagedChannel opened = channel.build();
        resources.push(opened::shutdownNow);
        xdsChannel = opened;
        agent = new AgentProcess(
                directory.resolve("agent"), withOptions("--config=.", "--api-port=0", "--api-token-file=token"));
        resources.push(() -> agent.process.destroyForcibly().waitFor());
    }

    RegistryClient client() {
        return client;
    }

    /** Starts every kind of copy that supports the choice of cluster, and returns their readers by name. */
    Map<String, TrafficReader> follow(ClusterChoice choice, List<String> services) throws IOException {
        String option = templateOption(choice);
        String query = choice.isFailover() ? "?failover=true" : option.replace('~', '?');
        ClusterDiscovery discovery = client.discovery(choice);
        Map<String, ServiceView> views = new HashMap<>();
        Map<String, InstanceWatch> watches = new HashMap<>();
        Map<String, XdsEndpointCopy> xds = new HashMap<>();
        StringBuilder sections = new StringBuilder();
        for (String service : services) {
            views.put(service, discovery.view(ViewQuery.of(service)));
            watches.put(service, discovery.watch(WatchQuery.of(service)));
            xds.put(service, new XdsEndpointCopy(xdsChannel, service + option));
            sections.append("{{#service " + service + option + "}}{{name}} {{address}}\n{{/service}}");
        }
        Map<String, TrafficReader> readers = new TreeMap<>();
        readers.put(
                "balancer",
                service -> Balancer.over(views.get(service)::current).withoutPanic().build().candidates().stream()
                        .map(Candidate::instance)
                        .toList());
        readers.put(
                "watch",
                service -> TrafficReader.called(watches.get(service).current().all()));
        readers.put("xDS", service -> xds.get(service).read());
        readers.put("agent", service -> readAgent(service + query));
        readers.put("template", template(sections.toString()));
        if (!choice.isFailover()) {
            readers.put(
                    "namespace template",
                    template("{{#services " + option
                            + "}}{{#instances}}{{name}} {{address}}\n{{/instances}}{{/services}}"));
        }
        if (choice.equals(ClusterChoice.DEFAULT)) {
            readers.put("Kubernetes export", export(services));
        }
        return readers;
    }

    /** Starts the readers that request only passing instances. The balancer has its default panic mode. */
    Map<String, TrafficReader> followPassing(ClusterChoice choice, List<String> services) throws IOException {
        String option = "~passing" + templateOption(choice);
        ClusterDiscovery discovery = client.discovery(choice);
        Map<String, ServiceView> views = new HashMap<>();
        StringBuilder sections = new StringBuilder();
        for (String service : services) {
            views.put(service, discovery.view(ViewQuery.of(service).withPassingOnly()));
            sections.append("{{#service " + service + option + "}}{{name}} {{address}}\n{{/service}}");
        }
        Map<String, TrafficReader> readers = new TreeMap<>();
        readers.put(
                TrafficReader.PASSING + "balancer",
                service -> Balancer.over(views.get(service)::current).build().candidates().stream()
                        .map(Candidate::instance)
                        .toList());
        readers.put(
                TrafficReader.PASSING + "lookup",
                service -> discovery
                        .allInstances(ServiceQuery.of(service).withFilter(InstanceFilter.PASSING))
                        .toList());
        readers.put(
                TrafficReader.PASSING + "agent",
                service -> readAgent(service + '?' + option.substring(1).replace('~', '&')));
        readers.put(TrafficReader.PASSING + "template", template(sections.toString()));
        if (!choice.isFailover()) {
            readers.put(
                    TrafficReader.PASSING + "namespace template",
                    template("{{#services " + option
                            + "}}{{#instances}}{{name}} {{address}}\n{{/instances}}{{/services}}"));
        }
        return readers;
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private static String templateOption(ClusterChoice choice) {
        return choice.isFailover() ? "~failover" : choice.isNamed() ? "~cluster=" + choice.name() : "";
    }

    private String readAgent(String target) throws IOException {
        String response = agent.call("GET /v1/services/" + target, "");
        if (!response.startsWith("200")) {
            throw new IOException(response);
        }
        return response;
    }

    private TrafficReader template(String text) throws IOException {
        Path source = Files.writeString(Files.createTempFile(directory, "template", ""), text);
        Path output = Path.of(source + ".out");
        own(new RunningCommand(new SystemCliClock(), withOptions("template", source + ":" + output, "--timeout=1m")));
        return service -> Files.readAllLines(output).stream()
                .filter(line -> line.startsWith(service + ' '))
                .toList();
    }

    private TrafficReader export(List<String> services) throws IOException {
        FakeKubeApiServer kube = own(new FakeKubeApiServer());
        services.forEach(service -> kube.put(KubeFixtures.service(service, KubeMarks.EXPORT, "true")));
        own(new RunningCommand(
                new SystemCliClock(),
                withOptions(
                        "kubernetes",
                        "--cluster=copies",
                        "--kube-api=" + kube.url(),
                        "--namespace=default",
                        "--allow-cidr=192.0.2.0/24",
                        "--mass-deletion-delay=5s",
                        "--timeout=1m")));
        return service -> kube.all("EndpointSlice").stream()
                .filter(slice -> slice.at("/metadata/name").asText().startsWith(service + "-registry-"))
                .flatMap(slice -> slice.findParents("conditions").stream())
                .filter(endpoint -> endpoint.at("/conditions/ready").asBoolean())
                .toList();
    }

    private List<String> withOptions(String... arguments) {
        return Stream.concat(Stream.of(arguments), options.stream()).toList();
    }

    private <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }
}
