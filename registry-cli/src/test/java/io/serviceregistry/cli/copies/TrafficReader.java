package io.serviceregistry.cli.copies;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.balance.PanicRule;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** One way to find the instances of a service that get traffic. Instance N has the address 192.0.2.N, to which nothing connects. */
interface TrafficReader {
    Pattern ADDRESS = Pattern.compile("192\\.0\\.2\\.(\\d+)");

    /** The start of the names of the readers that request only passing instances. */
    String PASSING = "passing ";

    /** Returns any value whose text contains exactly the addresses that get traffic. */
    Object read(String service) throws Exception;

    default Set<Integer> numbers(String service) throws Exception {
        return ADDRESS.matcher(read(service).toString())
                .results()
                .map(match -> Integer.valueOf(match.group(1)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static InstanceSpec instance(String service, int number) {
        return InstanceSpec.of(service, "i" + number, "http://192.0.2." + number + ":80")
                .withLease(LeasePolicy.withoutTtl());
    }

    /** Applies the traffic rule as the caller of a native lookup does. */
    static List<Instance> called(List<Instance> listed) {
        return PanicRule.never().select(listed).instances();
    }

    /** Returns the result of each reader that differs from the expected one. An error counts as a result. */
    static Map<String, Object> differences(
            Map<String, TrafficReader> readers, String service, Function<String, Set<Integer>> expected) {
        Map<String, Object> differences = new TreeMap<>();
        readers.forEach((name, reader) -> {
            try {
                Set<Integer> actual = reader.numbers(service);
                if (!actual.equals(expected.apply(name))) {
                    differences.put(service + " in " + name, actual + " instead of " + expected.apply(name));
                }
            } catch (Exception e) {
                differences.put(service + " in " + name, e);
            }
        });
        return differences;
    }
}
