package io.serviceregistry.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaDataDirectoryTest {
    @TempDir
    private Path root;

    @BeforeEach
    void useTheDirectory() throws Exception {
        try (DataDirectory directory = ReplicaDataDirectory.open(replica("old", "r1"))) {
            Files.writeString(Files.createDirectory(directory.mirrors()).resolve("remote"), "cached");
            Files.writeString(root.resolve("audit.log"), "a change");
        }
    }

    @Test
    void aRestartInTheSameClusterKeepsTheCache() throws Exception {
        ReplicaDataDirectory.open(replica("old", "r1")).close();

        assertThat(root.resolve("mirrors/remote")).exists();
    }

    @Test
    void anotherClusterGetsTheAuditLogButNotTheCache() throws Exception {
        ReplicaDataDirectory.check(replica("restored", "r1"));
        assertThat(root.resolve("mirrors")).exists();

        ReplicaDataDirectory.open(replica("restored", "r1")).close();

        assertThat(root.resolve("mirrors")).doesNotExist();
        assertThat(root.resolve("audit.log")).hasContent("a change");
    }

    @Test
    void aReplicaWithoutACacheChangesItsClusterToo() throws Exception {
        ReplicaDataDirectory.discardCache(replica("old", "r1"));
        assertThat(root.resolve("mirrors")).doesNotExist();

        ReplicaDataDirectory.discardCache(replica("restored", "r1"));

        DataDirectory.check(root, "restored", "r1");
    }

    @Test
    void theDirectoryOfAVoterOrOfAnotherReplicaIsNotTakenOver() throws Exception {
        assertThatThrownBy(() -> ReplicaDataDirectory.open(replica("restored", "r2")))
                .hasMessageContaining("belongs to");
        Files.createDirectory(root.resolve("raft"));

        assertThatThrownBy(() -> ReplicaDataDirectory.check(replica("restored", "r1")))
                .hasMessageContaining("belongs to cluster.id 'old'");
        assertThatThrownBy(() -> ReplicaDataDirectory.open(replica("restored", "r1")))
                .hasMessageContaining("belongs to cluster.id 'old'");
        assertThat(root.resolve("mirrors/remote")).exists();
    }

    private NodeConfig replica(String clusterId, String id) {
        return NodeConfigLoader.parse("""
                cluster: {id: %s, members: [{id: n1, grpc: "127.0.0.1:1", peer: "127.0.0.1:2", raft: "127.0.0.1:3"}]}
                node: {id: %s, role: replica, grpc-address: "127.0.0.1:4", data-dir: "%s"}
                """.formatted(clusterId, id, root), Map.of());
    }
}
