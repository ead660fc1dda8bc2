package io.serviceregistry.bench.peer;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.bench.report.Comparison;
import io.serviceregistry.bench.report.Comparison.Better;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Registrations in the first seconds of a local cluster, beside those of warm nodes. Each gets its load from a new process, so that the
 * generator is equally cold for both.
 */
record ColdStarts(Pair pair, Plan plan) {
    private static final int SECONDS = 10;

    /** The pair's registry must be warm. */
    Comparison of(int callers) {
        RegistryContender warm = pair.registry();
        List<Double> ofCold = new ArrayList<>();
        List<Double> ofWarm = new ArrayList<>();
        for (int start = 0; start < plan.restarts(); start++) {
            try (Contender cold = new RegistryContender(
                    warm.beside("cold-" + callers + '-' + start), warm.java().asInALocalCluster())) {
                cold.ids().forEach(cold::start);
                cold.ids().forEach(new Probe(cold)::awaitReady);
                ofCold.add(perSecond(cold, callers));
            }
            ofWarm.add(perSecond(warm, callers));
        }
        return new Comparison(
                Loads.ofRegistrations(callers) + ", first " + SECONDS + " s (beside warm nodes)",
                "1/s",
                Better.MORE,
                ofCold,
                ofWarm);
    }

    private double perSecond(Contender nodes, int callers) {
        List<String> load = pair.registry()
                .java()
                .running(
                        System.getProperty("java.class.path", ""),
                        "io.serviceregistry.bench.Main",
                        "load",
                        "--workload=register",
                        "--warm-up=0",
                        "--json",
                        "--seconds=" + SECONDS,
                        "--callers=" + callers,
                        "--address=" + String.join(",", nodes.addresses()));
        try (InputStream report = new ProcessBuilder(load)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .getInputStream()) {
            return new ObjectMapper()
                    .readTree(report.readAllBytes())
                    .required("itemsPerSecond")
                    .asDouble();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
