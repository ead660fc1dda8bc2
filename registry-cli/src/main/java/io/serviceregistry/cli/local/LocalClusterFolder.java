package io.serviceregistry.cli.local;

import io.serviceregistry.cli.certs.CertsFolder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * The folder of a local cluster, with its spec and one subfolder for each node.
 *
 * @param root an absolute path, which need not exist
 */
public record LocalClusterFolder(Path root) {
    private static final String SPEC_FILE = "cluster.properties";
    private static final String NODES = "nodes";
    private static final String PORT_OFFSET = "port-offset";
    private static final String CLUSTER_ID = "cluster-id";
    private static final String TLS = "tls";
    private static final String SECURE = "secure";
    private static final String ALL_APIS = "all-apis";
    private static final String REPLICAS = "replicas";
    static final String CERTS = "certs";

    public LocalClusterFolder {
        root = root.toAbsolutePath().normalize();
    }

    /** Returns the spec of the cluster in this folder, or empty if there is none. */
    public Optional<LocalClusterSpec> findSpec() {
        Path file = root.resolve(SPEC_FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            properties.load(in);
            return Optional.of(new LocalClusterSpec(
                    number(properties, NODES),
                    number(properties, PORT_OFFSET),
                    properties.getProperty(CLUSTER_ID, LocalClusterSpec.DEFAULT_CLUSTER_ID),
                    Boolean.parseBoolean(properties.getProperty(TLS)),
                    Boolean.parseBoolean(properties.getProperty(SECURE)),
                    Boolean.parseBoolean(properties.getProperty(ALL_APIS)),
                    properties.containsKey(REPLICAS) ? number(properties, REPLICAS) : 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (IllegalArgumentException e) {
            throw new LocalClusterException(file + " is damaged: " + e.getMessage());
        }
    }

    /** Returns the certificate folder. It belongs to the local cluster only while the cluster's spec has TLS enabled. */
    CertsFolder certs() {
        return new CertsFolder(root.resolve(CERTS));
    }

    /** Creates the folder if necessary and saves the cluster's spec. Deletes the certificates and replicas that the spec no longer has. */
    void create(LocalClusterSpec spec) {
        boolean hadTls = findSpec().map(LocalClusterSpec::tls).orElse(false);
        if (spec.tls() && !hadTls && Files.exists(certs().root())) {
            throw new LocalClusterException(
                    certs().root() + " does not belong to the local cluster; move it, or use another --dir");
        }
        Properties properties = new Properties();
        properties.setProperty(NODES, Integer.toString(spec.nodeCount()));
        properties.setProperty(PORT_OFFSET, Integer.toString(spec.portOffset()));
        properties.setProperty(CLUSTER_ID, spec.clusterId());
        properties.setProperty(TLS, Boolean.toString(spec.tls()));
        properties.setProperty(SECURE, Boolean.toString(spec.secure()));
        properties.setProperty(ALL_APIS, Boolean.toString(spec.allApis()));
        properties.setProperty(REPLICAS, Integer.toString(spec.replicaCount()));
        try {
            Files.createDirectories(root);
            for (LocalNode replica : replicasRemovedBy(spec)) {
                deleteTree(of(replica).root());
            }
            if (hadTls && !spec.tls()) {
                deleteTree(certs().root());
            }
            try (OutputStream out = Files.newOutputStream(root.resolve(SPEC_FILE))) {
                properties.store(out, "The local cluster, as registryctl started it.");
            }
        } catch (IOException e) {
            throw new LocalClusterException("cannot write to " + root + ": " + e.getMessage());
        }
    }

    /** Returns the replicas of the saved spec that the given one lacks. */
    List<LocalNode> replicasRemovedBy(LocalClusterSpec spec) {
        return findSpec().stream()
                .flatMap(saved -> saved.replicas().stream())
                .skip(spec.replicaCount())
                .toList();
    }

    /** Returns true if any node of the cluster has ever been started. */
    boolean hasData(LocalClusterSpec spec) {
        return spec.nodes().stream().anyMatch(node -> Files.exists(of(node).root()));
    }

    /** Returns the folder of a node, which need not exist. */
    public LocalNodePaths of(LocalNode node) {
        return new LocalNodePaths(root.resolve(node.id()));
    }

    /**
     * Deletes the cluster's files, and the folder itself if it is then empty. Other files are preserved, because the user may have chosen
     * any folder.
     */
    void delete(LocalClusterSpec spec) {
        try {
            for (LocalNode node : spec.allNodes()) {
                deleteTree(of(node).root());
            }
            if (spec.tls()) {
                deleteTree(certs().root());
            }
            Files.deleteIfExists(root.resolve(SPEC_FILE));
            Files.deleteIfExists(root.resolve(LocalClusterFileLock.FILE));
            try (Stream<Path> rest = Files.list(root)) {
                if (rest.findAny().isPresent()) {
                    return;
                }
            }
            Files.delete(root);
        } catch (IOException e) {
            throw new LocalClusterException("cannot delete " + root + ": " + e.getMessage());
        }
    }

    /** Deletes a folder recursively, without following symbolic links. */
    static void deleteTree(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        List<Path> deepestFirst;
        try (Stream<Path> tree = Files.walk(folder)) {
            deepestFirst = tree.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : deepestFirst) {
            Files.delete(path);
        }
    }

    private static int number(Properties properties, String key) {
        String value = properties.getProperty(key, "");
        try {
            return Integer.parseInt(value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(key + ": '" + value + "' (expected: a number)", e);
        }
    }
}
