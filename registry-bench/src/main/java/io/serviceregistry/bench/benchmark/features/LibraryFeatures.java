package io.serviceregistry.bench.benchmark.features;

import static io.serviceregistry.bench.benchmark.features.Feature.row;
import static io.serviceregistry.bench.benchmark.features.HostFleet.PER_SERVICE;

import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.SystemCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The rows of the Python, Node.js and Go libraries. Their times include a round trip through the driver's pipes. */
final class LibraryFeatures {
    private LibraryFeatures() {}

    /**
     * Returns the selected rows of the libraries whose tools are installed.
     *
     * @param directory receives the Go driver
     */
    static Stream<Feature> all(Path checkout, Path directory, Predicate<String> selected, Consumer<String> skipped) {
        Path drivers = checkout.resolve("registry-client/conformance/drivers");
        String go = directory.resolve("go-driver").toString();
        String path = "PYTHONPATH=" + checkout.resolve("registry-client/python");
        record Library(String name, List<String> preparation, List<String> driver) {}
        return Stream.of(
                        new Library(
                                "Python",
                                List.of("python3", "-c", "import httpx, requests"),
                                List.of("env", path, "python3", "-B", drivers + "/driver.py")),
                        new Library("Node.js", List.of("node", "--version"), List.of("node", drivers + "/driver.mjs")),
                        new Library(
                                "Go",
                                List.of("go", "build", "-C", drivers.toString(), "-buildvcs=false", "-o", go),
                                List.of(go)))
                .flatMap(library -> {
                    List<Feature> rows = rows(library.name(), library.driver())
                            .filter(row -> selected.test(row.name()))
                            .toList();
                    try {
                        if (!rows.isEmpty()) {
                            SystemCommand.run(library.preparation());
                        }
                        return rows.stream();
                    } catch (RuntimeException e) {
                        skipped.accept(library.name() + ", because " + e.getMessage());
                        return Stream.empty();
                    }
                });
    }

    private static Stream<Feature> rows(String library, List<String> command) {
        Function<Caller, LibraryDriver> driver =
                c -> c.untimed(() -> c.cluster().driver(command));
        return Stream.of(
                row(
                        library + ": look up a service",
                        c -> c.reply(driver.apply(c).call("main", "lookup", "'service': 'service-1'"))
                                .has(PER_SERVICE, "host-"),
                        ConsulFeatures::lookUp),
                row(
                        library + ": look up passing instances of the large service",
                        c -> c.reply(driver.apply(c).call("main", "lookup", "'service': 'large', 'passing_only': true"))
                                .has(c.size() / 10, "host-"),
                        ConsulFeatures::lookUpLarge),
                row(
                        library + ": first view of the large service",
                        c -> inSession(c, driver.apply(c), "watch", "'service': 'large'", "instances", "host-")
                                .has(c.size() / 10, "host-"),
                        ConsulFeatures::lookUpLarge),
                row(
                        library + ": register",
                        c -> inSession(
                                c,
                                driver.apply(c),
                                "register",
                                "'service': 'scratch', 'id': 'library', 'uri': 'http://192.0.2.1'",
                                "state",
                                "\"registered\""),
                        ConsulFeatures::register));
    }

    /** Sends a command to a new client, and repeats a query until its result contains a text. */
    private static Reply inSession(
            Caller c, LibraryDriver driver, String command, String arguments, String query, String awaited) {
        String session = c.unique();
        c.untimed(() -> driver.connect(session));
        driver.call(session, command, arguments);
        String[] result = {""};
        Polling.await(awaited, Duration.ofSeconds(Caller.TIMEOUT_SECONDS), Duration.ofMillis(1), () -> {
            result[0] = driver.call(session, query, "");
            return result[0].contains(awaited);
        });
        c.untimed(() -> driver.call(session, "close", ""));
        return c.reply(result[0]);
    }
}
