package io.serviceregistry.bench.robustness.operator;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.robustness.storage.NodeDataFiles;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.testkit.SystemCommand;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Moves the data directories of stopped nodes, as mounting and unmounting their volumes does. Deletes nothing, to keep the evidence. */
final class DataVolumes {
    private final RegistryCluster processes;
    private final Map<String, Path> foreign = new HashMap<>();
    private int unmounted;

    DataVolumes(RegistryCluster processes) {
        this.processes = processes;
    }

    /** Leaves a machine without a data directory, and returns the new location of its data. */
    Path unmount(String machine) {
        Path volume = processes.directory().resolve("unmounted-" + ++unmounted + '-' + machine);
        return Unchecked.get(() -> Files.move(Files.createDirectories(processes.dataDirectory(machine)), volume));
    }

    Map<String, Path> unmount(List<String> machines) {
        Map<String, Path> volumes = new LinkedHashMap<>();
        machines.forEach(machine -> volumes.put(machine, unmount(machine)));
        return volumes;
    }

    /** Makes a volume the data directory of a machine, and returns the new location of the previous data. */
    Path mount(String machine, Path volume) {
        Path previous = unmount(machine);
        Unchecked.run(() -> Files.move(volume, processes.dataDirectory(machine)));
        return previous;
    }

    /** Copies the data directory of a stopped or paused node to another machine. */
    void copy(String from, String to) {
        unmount(to);
        SystemCommand.run(List.of(
                "cp",
                "-Rp",
                processes.dataDirectory(from).toString(),
                processes.dataDirectory(to).toString()));
    }

    /** Keeps a node's volume from another bootstrap, or from before a recovery, for a later mistake. */
    void keepForeign(String node, Path volume) {
        foreign.put(node, volume);
    }

    boolean hasForeign(String node) {
        return foreign.containsKey(node);
    }

    Path takeForeign(String node) {
        return Objects.requireNonNull(foreign.remove(node), node);
    }

    /** Returns the entries in a machine's data directory, or none if its node is just renaming a file. */
    List<ExportedEntry> logEntries(String machine) {
        return Unchecked.get(() -> {
            try {
                return new NodeDataFiles(processes.dataDirectory(machine).resolve("raft")).logEntries();
            } catch (NoSuchFileException e) {
                return List.of();
            }
        });
    }
}
