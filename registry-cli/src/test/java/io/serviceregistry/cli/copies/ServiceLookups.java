package io.serviceregistry.cli.copies;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.ServiceUnavailableException;
import javax.naming.directory.InitialDirContext;

/** The lookups of one node in every protocol. {@code http} is the base URL of its HTTP port. */
record ServiceLookups(RegistryClient client, String http, int dnsPort) {
    static final String CONSUL_PASSING = "Consul ?passing";
    static final String EUREKA = "Eureka";

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Returns the lookups that support the choice of cluster, by name. */
    Map<String, TrafficReader> of(ClusterChoice choice) {
        String rest = choice.isFailover() ? "/failover" : choice.isNamed() ? "/clusters/" + choice.name() : "";
        String domain = choice.isFailover() ? ".query" : choice.isNamed() ? ".service." + choice.name() : ".service";
        Map<String, TrafficReader> readers = new TreeMap<>();
        readers.put(
                "gRPC",
                service -> client.discovery(choice)
                        .discover(ServiceQuery.of(service))
                        .value()
                        .instances());
        readers.put("REST", service -> get("/v1" + rest + "/namespaces/default/services/" + service + "/instances"));
        readers.put("DNS", service -> resolve(service + domain + ".consul"));
        if (choice.isFailover()) {
            readers.put(
                    "Consul query",
                    service -> get("/v1/query/" + service + "/execute")
                            .path("Nodes")
                            .findValues("Service"));
        } else {
            readers.put(
                    "Consul",
                    service ->
                            get("/v1/health/service/" + service + "?dc=" + choice.name()).findParents("Checks").stream()
                                    .filter(row -> !row.path("Checks")
                                            .findValuesAsText("Status")
                                            .contains("critical"))
                                    .map(row -> row.path("Service"))
                                    .toList());
            readers.put(
                    CONSUL_PASSING,
                    service -> get("/v1/health/service/" + service + "?passing&dc=" + choice.name())
                            .findValues("Service"));
        }
        if (choice.equals(ClusterChoice.DEFAULT)) {
            readers.put("simple API", service -> get("/discover/" + service));
            readers.put(
                    "simple API list",
                    service -> get("/services?format=addresses").path(service));
            readers.put("Prometheus", service -> get("/prometheus/sd?service=" + service));
            readers.put(
                    EUREKA,
                    service -> get("/eureka/apps/" + service).findParents("ipAddr").stream()
                            .filter(instance -> instance.path("status").asText().equals("UP"))
                            .toList());
        }
        return readers;
    }

    /** Returns the body of a response, or a missing node for the status 404. */
    JsonNode get(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create(http + path))
                        .header("Accept", "application/json")
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return switch (response.statusCode()) {
            case 200 -> KubeFixtures.JSON.readTree(response.body());
            case 404 -> KubeFixtures.JSON.missingNode();
            default -> throw new IOException(response + ": " + response.body());
        };
    }

    @SuppressWarnings("BanJNDI") // queries only the test's own node, and only for text
    private String resolve(String name) throws NamingException {
        Properties settings = new Properties();
        settings.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.setProperty(Context.PROVIDER_URL, "dns://127.0.0.1:" + dnsPort);
        InitialDirContext resolver = new InitialDirContext(settings);
        try {
            return resolver.getAttributes(name, new String[] {"A"}).toString();
        } catch (NameNotFoundException | ServiceUnavailableException e) {
            return ""; // a stale mirror reports an empty service as SERVFAIL
        } finally {
            resolver.close();
        }
    }
}
