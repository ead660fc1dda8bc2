package io.serviceregistry.bench.cluster;

import io.serviceregistry.node.testkit.ClassArchive;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The node of this build, as tests run it. */
public final class BuiltNode {
    private BuiltNode() {}

    /** Made for quick starts. */
    public static NodeJava java() {
        // The tests run in the module's directory.
        Path checkout = Path.of("..").toAbsolutePath().normalize();
        NodeJava java = NodeJava.ofCheckout(checkout).startedOften();
        List<String> flags = new ArrayList<>(java.flags());
        flags.addAll(ClassArchive.flags(checkout));
        return java.withFlags(flags);
    }
}
