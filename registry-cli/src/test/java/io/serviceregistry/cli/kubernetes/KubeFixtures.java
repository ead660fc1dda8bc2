package io.serviceregistry.cli.kubernetes;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.internal.CidrBlock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds Kubernetes objects and bridge settings for tests. All objects are in the namespace {@code shop}. */
public final class KubeFixtures {
    public static final ObjectMapper JSON = new ObjectMapper();

    /** The cluster {@code prod}, which exports 192.0.2.0/24 and more, with a removal delay of 1 s and a mass deletion delay of 5 min. */
    public static final KubeBridgeSettings SETTINGS = new KubeBridgeSettings(
            "prod",
            Set.of(""),
            "default",
            Map.of(),
            new KubeBridgeSettings.Export(
                    Stream.of("192.0.2.0/24", "127.0.0.0/8", "169.254.0.0/16", "2001:db8::/32")
                            .map(text -> CidrBlock.parse(text).orElseThrow())
                            .toList(),
                    List.of(),
                    "shop",
                    null),
            Duration.ofSeconds(1),
            Duration.ofMinutes(5));

    private KubeFixtures() {}

    /** Parses JSON that is written with single quotes. */
    public static ObjectNode json(String text) {
        try {
            return (ObjectNode) JSON.readTree(text.replace('\'', '"'));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a Service without a selector, with the port {@code http} and the given annotation names and values. */
    public static ObjectNode service(String name, String... annotations) {
        ObjectNode service = json("{'kind':'Service','metadata':{'namespace':'shop','name':'" + name + "','uid':'uid-"
                + name + "'},'spec':{'ports':[{'name':'http','port':80}]}}");
        for (int i = 0; i < annotations.length; i += 2) {
            service.withObject("/metadata/annotations").put(annotations[i], annotations[i + 1]);
        }
        return service;
    }

    /** Returns an IPv4 slice with the port {@code http}. */
    public static ObjectNode slice(String name, String service, List<ObjectNode> endpoints) {
        ObjectNode slice = json("{'kind':'EndpointSlice','metadata':{'namespace':'shop','name':'" + name
                + "','labels':{" + "'kubernetes.io/service-name':'" + service
                + "'}},'addressType':'IPv4','ports':[{'name':'http','port':8080}]}");
        slice.putArray("endpoints").addAll(endpoints);
        return slice;
    }

    /** Returns the endpoint of the pod {@code pod-NUMBER}. */
    public static ObjectNode pod(int number, boolean serving, boolean terminating) {
        return json("{'addresses':['198.51.100." + number + "'],'targetRef':{'kind':'Pod','name':'pod-" + number
                + "','uid':'u" + number + "'},'zone':'a','conditions':{'serving':" + serving + ",'terminating':"
                + terminating + "}}");
    }

    /** Returns the ready pods 1 to {@code count}. */
    public static List<ObjectNode> readyPods(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> pod(number, true, false))
                .toList();
    }
}
