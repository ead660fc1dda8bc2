package io.serviceregistry.client.internal;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Rejects libraries that are too old for the client. They would fail on a background thread, and the caller would see only a timeout.
 *
 * <p>Versions come from the names of the jars, because Protobuf 3 has no API for its version, and the manifest of a merged jar has the
 * application's version. If the name has no version, a class that older versions lack decides. The check loads no class of these libraries.
 */
public final class DependencyCheck {
    private static final String GRPC_BOM = "io.grpc:grpc-bom";
    private static final String NETTY_BOM = "io.netty:netty-bom";
    private static final String PROTOBUF_BOM = "com.google.protobuf:protobuf-bom";
    private static final String MIN_GRPC = "1.63.0";
    private static final String MIN_NETTY = "4.1.100";

    /**
     * The requirement for one jar.
     *
     * @param anchor a class that every version has to which the requirement applies
     * @param recent a class that the minimum version has, and as few earlier ones as possible
     */
    private record Library(String artifact, String minimum, String bom, String anchor, String recent) {
        Library(String artifact, String minimum, String bom, String anchor) {
            this(artifact, minimum, bom, anchor, anchor);
        }
    }

    private static final List<Library> LIBRARIES = List.of(
            new Library("grpc-api", MIN_GRPC, GRPC_BOM, "io/grpc/Status", "io/grpc/ForwardingChannelBuilder2"),
            new Library("grpc-core", MIN_GRPC, GRPC_BOM, "io/grpc/internal/GrpcUtil"),
            new Library("grpc-netty", MIN_GRPC, GRPC_BOM, "io/grpc/netty/NettyChannelBuilder"),
            new Library("grpc-stub", MIN_GRPC, GRPC_BOM, "io/grpc/stub/ClientCalls"),
            new Library("netty-common", MIN_NETTY, NETTY_BOM, "io/netty/util/NetUtil"),
            new Library("netty-codec-http2", MIN_NETTY, NETTY_BOM, "io/netty/handler/codec/http2/Http2Connection"),
            new Library(
                    "protobuf-java",
                    "3.25.1",
                    PROTOBUF_BOM,
                    "com/google/protobuf/Message",
                    "com/google/protobuf/MapFieldBuilder"),
            // The first releases of Protobuf 4 cannot run messages that were compiled against Protobuf 3.
            new Library(
                    "protobuf-java",
                    "4.28.2",
                    PROTOBUF_BOM,
                    "com/google/protobuf/RuntimeVersion",
                    "com/google/protobuf/GeneratedMessageV3$Builder"));

    /** One class of each library that is an explicit module. The JVM does not resolve these for an automatic module. */
    private static final List<String> MODULE_CLASSES = List.of(
            "org/slf4j/Logger", "io/netty/handler/codec/http2/Http2Connection", "com/google/common/base/Preconditions");

    private static volatile boolean passed;

    private final Function<String, Optional<String>> locations;

    /** Creates a check that uses {@code locations} to find the URL of a class. */
    DependencyCheck(Function<String, Optional<String>> locations) {
        this.locations = locations;
    }

    /** Disables the check in a program that ships its own libraries. */
    public static void skip() {
        passed = true;
    }

    /** Checks the client's own class loader, and throws {@link IllegalStateException} if the client cannot run on it. */
    public static void run() {
        ClassLoader loader = DependencyCheck.class.getClassLoader();
        if (passed || loader == null) {
            return;
        }
        DependencyCheck check = new DependencyCheck(
                name -> Optional.ofNullable(loader.getResource(name + ".class")).map(Object::toString));
        if (DependencyCheck.class.getModule().isNamed()) {
            check.requireModules();
        }
        check.requireVersions();
        check.findMixedGrpc()
                .ifPresent(versions -> LoggerFactory.getLogger(DependencyCheck.class)
                        .warn(
                                "The gRPC jars have different versions, so calls to the registry may fail: {}. Import {}",
                                versions,
                                GRPC_BOM));
        passed = true;
    }

    void requireVersions() {
        for (Library library : LIBRARIES) {
            Optional<String> version = findVersion(library);
            boolean tooOld = version.map(found -> Arrays.compare(numbers(found), numbers(library.minimum())) < 0)
                    .orElseGet(() -> exists(library.anchor()) && !exists(library.recent()));
            if (tooOld) {
                throw new IllegalStateException("the registry client needs " + library.artifact() + " "
                        + library.minimum()
                        + " or later, but the application has " + version.orElse("an older version")
                        + ". Import a newer "
                        + library.bom() + " before other BOMs, or replace registry-client with registry-client-shaded");
            }
        }
    }

    /** Returns the version of each gRPC jar if they differ. That is not an error, because some combinations work. */
    Optional<Map<String, String>> findMixedGrpc() {
        Map<String, String> versions = new TreeMap<>();
        for (Library library : LIBRARIES) {
            if (library.bom().equals(GRPC_BOM)) {
                findVersion(library).ifPresent(version -> versions.put(library.artifact(), version));
            }
        }
        return Set.copyOf(versions.values()).size() > 1 ? Optional.of(versions) : Optional.empty();
    }

    private void requireModules() {
        for (String name : MODULE_CLASSES) {
            // A native image has no class files, not even the client's.
            if (!exists(name) && exists(DependencyCheck.class.getName().replace('.', '/'))) {
                throw new IllegalStateException("the registry client needs " + name.replace('/', '.')
                        + ", which is in no resolved module. Start Java with --add-modules ALL-MODULE-PATH");
            }
        }
    }

    private Optional<String> findVersion(Library library) {
        Pattern jar = Pattern.compile("[/.]" + library.artifact() + "-(\\d{1,4}\\.\\d{1,4}\\.\\d{1,4})[^/]*\\.jar");
        return locations
                .apply(library.anchor())
                .map(jar::matcher)
                .filter(Matcher::find)
                .map(found -> found.group(1));
    }

    private boolean exists(String name) {
        return locations.apply(name).isPresent();
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }
}
