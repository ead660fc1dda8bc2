package io.serviceregistry.bench.soak;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.testkit.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures the resources of one node. Linux only. Not thread-safe. */
final class NodeResourceSampler {
    private static final double MEBIBYTE = 1 << 20;
    /** A complete histogram has thousands of classes, nearly all of them insignificant. */
    private static final int MAX_HISTOGRAM_LINES = 300;

    private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    /** The remote address and the state, in {@code /proc/net/tcp}, of an established connection from 127.1.0.0/16. */
    private static final String FROM_THE_FLEET = "\\p{XDigit}+017F:\\p{XDigit}{4} 01 ";

    private final RegistryCluster cluster;
    private final String node;
    private final Path backups;
    private final SecureNodeHttpClient http;

    NodeResourceSampler(SoakClusters clusters, String node) {
        this.cluster = clusters.local().cluster();
        this.node = node;
        this.backups = clusters.backupDirectory(node);
        this.http = new SecureNodeHttpClient(cluster.member(node).http(), cluster.operator());
    }

    String node() {
        return node;
    }

    /**
     * Returns the resources of the node. If its heap is judged, runs a full garbage collection, and saves the largest classes to a file. The
     * other nodes are spared that pause, during which their clients would connect elsewhere.
     */
    Map<NodeResource, Double> sample(Path histogramFile) throws IOException, InterruptedException {
        ServerProcess process = cluster.process(node);
        Map<NodeResource, Double> values = new EnumMap<>(NodeResource.class);
        // These come first, because the collection shrinks the heap, and its pause can cause an election.
        values.put(NodeResource.RESIDENT_MEMORY, process.residentBytes() / MEBIBYTE);
        values.put(NodeResource.COMMITTED_HEAP, http.metric("jvm_memory_committed_bytes{area=\"heap\"") / MEBIBYTE);
        values.put(NodeResource.CODE, http.metric("jvm_memory_committed_bytes{area=\"nonheap\"") / MEBIBYTE);
        values.put(NodeResource.THREADS, countEntries(process, "task"));
        values.put(NodeResource.FILE_DESCRIPTORS, countEntries(process, "fd") - countFleetConnections());
        values.put(
                NodeResource.DISK, (bytes(cluster.dataDirectory(node).toFile()) + bytes(backups.toFile())) / MEBIBYTE);

        if (SoakFault.neverRestarts(node)) {
            values.put(NodeResource.HEAP, liveHeapBytes(histogramFile) / MEBIBYTE);
        }
        values.put(NodeResource.DIRECT_MEMORY, http.metric("jvm_buffer_memory_used_bytes{id=\"direct\"}") / MEBIBYTE);
        return values;
    }

    /** Unlike the used heap after a collection, the histogram excludes what the load has allocated since. */
    private long liveHeapBytes(Path histogramFile) throws IOException {
        String histogram = cluster.jcmd(node).classHistogram();
        Files.write(histogramFile, histogram.lines().limit(MAX_HISTOGRAM_LINES).toList());
        Matcher total = HISTOGRAM_TOTAL.matcher(histogram);
        if (!total.find()) {
            throw new IOException("the class histogram has no total: see " + histogramFile);
        }
        return Long.parseLong(total.group(1));
    }

    /**
     * Returns the number of the fleet's connections to the node. Every fault moves them between the nodes, which would hide a leak or
     * imitate one. A connection that the client has closed is not established, so it counts as the node's own descriptor.
     */
    long countFleetConnections() throws IOException {
        Pattern connection =
                Pattern.compile(":%04X %s".formatted(cluster.member(node).grpcPort(), FROM_THE_FLEET));
        long count = 0;
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            if (Files.exists(table)) {
                count += Files.readAllLines(table).stream()
                        .filter(connection.asPredicate())
                        .count();
            }
        }
        return count;
    }

    private static double countEntries(ServerProcess process, String directory) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/proc/" + process.pid(), directory))) {
            return (double) entries.count();
        }
    }

    /** Returns the size of a file tree. Unlike {@link Files#walk}, it tolerates files that the node deletes meanwhile. */
    private static long bytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(NodeResourceSampler::bytes).sum();
    }
}
