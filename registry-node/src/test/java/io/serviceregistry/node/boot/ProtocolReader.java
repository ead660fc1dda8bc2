package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.util.JsonFormat;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import java.io.StringReader;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.xml.sax.InputSource;

/** Looks up the healthy instances of a service through each protocol, in the format of {@link ProtocolWriter#attributes}. */
enum ProtocolReader {
    GRPC,
    REST,
    SIMPLE_HTTP,
    EUREKA,
    CONSUL,
    DNS,
    PROMETHEUS;

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns, for each healthy instance, the attributes that the protocol can represent. */
    List<Map<String, String>> find(NodeEndpoints target, String service) throws Exception {
        return switch (this) {
            case GRPC -> grpc(target, service);
            case REST -> fromNativeJson(target.json(NodeEndpoints.rest(service) + "/instances"));
            case SIMPLE_HTTP -> simpleHttp(target, service);
            case EUREKA -> eureka(target, service);
            case CONSUL -> each(target.json("/v1/health/service/" + service + "?passing"), ProtocolReader::consul);
            case DNS -> dns(target, service);
            case PROMETHEUS -> each(target.json("/prometheus/sd?service=" + service), ProtocolReader::prometheus);
        };
    }

    private static List<Map<String, String>> grpc(NodeEndpoints target, String service) throws Exception {
        DiscoverRequest request =
                DiscoverRequest.newBuilder().setService(service).build();
        DiscoverResponse response = target.nodes().discovery(target.node()).discover(request);
        return fromNativeJson(JSON.readTree(JsonFormat.printer().print(response)));
    }

    private static List<Map<String, String>> fromNativeJson(JsonNode response) {
        return each(
                response.path("instances"),
                found -> Map.of(
                        "address", found.at("/spec/endpoints/0/uri").asText().replaceFirst(".*://", ""),
                        "zone", found.at("/spec/zone").asText(),
                        "tag", found.at("/spec/tags/0").asText(),
                        "weight", found.at("/spec/weight").asText(),
                        "version", found.at("/spec/metadata/version").asText()));
    }

    private static List<Map<String, String>> simpleHttp(NodeEndpoints target, String service) throws Exception {
        HttpResponse<String> response =
                target.http().send("GET", target.node(), "/services/" + service + "/instances", "");
        assertThat(response.statusCode()).as(response.body()).isIn(200, 404);
        if (response.statusCode() == 404) {
            return List.of();
        }
        return each(
                JSON.readTree(response.body()),
                found -> Map.of(
                        "address", found.at("/host").asText() + ':' + found.at("/port"),
                        "tag", found.at("/tags/0").asText(),
                        "weight", found.at("/weight").asText(),
                        "version", found.at("/metadata/version").asText()));
    }

    /** Reads the full registry, as Eureka clients do. Scales the weight by 100, because the default in Eureka is 1. */
    private static List<Map<String, String>> eureka(NodeEndpoints target, String service) throws Exception {
        HttpResponse<String> response = target.http().send("GET", target.node(), "/eureka/apps", "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        XPath path = XPathFactory.newInstance().newXPath();
        String up = "//application[name='%s']/instance[status='UP']".formatted(service.toUpperCase(Locale.ROOT));
        InputSource list = new InputSource(new StringReader(response.body()));
        List<Map<String, String>> instances = new ArrayList<>();
        for (Object found : path.evaluateExpression(up, list, XPathNodes.class)) {
            instances.add(Map.of(
                    "address", path.evaluate("concat(hostName, ':', port)", found),
                    "zone", path.evaluate("metadata/zone", found),
                    "tag", path.evaluate("metadata/tags", found),
                    "weight", path.evaluate("metadata/weight", found) + "00",
                    "version", path.evaluate("metadata/version", found)));
        }
        return instances;
    }

    /** Converts a Consul health entry. Scales the weight, because the default is 1 in Consul and 100 in the registry. */
    private static Map<String, String> consul(JsonNode found) {
        return Map.of(
                "address", found.at("/Service/Address").asText() + ':' + found.at("/Service/Port"),
                "zone", found.at("/Service/Meta/zone").asText(),
                "tag", found.at("/Service/Tags/0").asText(),
                "weight", found.at("/Service/Weights/Passing") + "00",
                "version", found.at("/Service/Meta/version").asText());
    }

    private static Map<String, String> prometheus(JsonNode found) {
        return Map.of(
                "address", found.at("/targets/0").asText(),
                "zone", found.at("/labels/__meta_registry_zone").asText(),
                "tag", found.at("/labels/__meta_registry_tags").asText().replace(",", ""),
                "version", found.at("/labels/__meta_registry_metadata_version").asText());
    }

    private static List<Map<String, String>> dns(NodeEndpoints target, String service) throws NamingException {
        List<Map<String, String>> instances = new ArrayList<>();
        String name = service + ".service.consul";
        for (String found : records(target, name, "SRV")) {
            String[] fields = found.split(" ", -1); // priority, weight, port, target
            instances.add(Map.of(
                    "address",
                    String.join(",", records(target, fields[3], "A")) + ':' + fields[2],
                    "tag",
                    records(target, "blue." + name, "SRV").contains(found) ? "blue" : "",
                    "weight",
                    fields[1]));
        }
        return instances;
    }

    /** Queries the node with the JDK's DNS resolver, which shares no code with the node's DNS server. */
    static List<String> records(NodeEndpoints target, String name, String type) throws NamingException {
        return records(target.dnsPort(), name, type);
    }

    @SuppressWarnings("BanJNDI") // queries only the test's own node, and only for text
    static List<String> records(int dnsPort, String name, String type) throws NamingException {
        Properties settings = new Properties();
        settings.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.setProperty(Context.PROVIDER_URL, "dns://127.0.0.1:" + dnsPort);
        DirContext resolver = new InitialDirContext(settings);
        try {
            Attribute found = resolver.getAttributes(name, new String[] {type}).get(type);
            return found == null
                    ? List.of()
                    : Collections.list(found.getAll()).stream()
                            .map(Object::toString)
                            .toList();
        } catch (NameNotFoundException e) {
            return List.of();
        } finally {
            resolver.close();
        }
    }

    private static List<Map<String, String>> each(JsonNode list, Function<JsonNode, Map<String, String>> attributes) {
        return StreamSupport.stream(list.spliterator(), false).map(attributes).toList();
    }
}
