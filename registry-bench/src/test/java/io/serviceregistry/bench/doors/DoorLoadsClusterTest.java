package io.serviceregistry.bench.doors;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.Phases;
import io.serviceregistry.testkit.NodeJava;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX) // CPU usage is read from /proc.
class DoorLoadsClusterTest {
    @Test
    void aNodeTakesAllThatTheLoadsSendAndEveryPollIsTold(@TempDir Path directory) throws Exception {
        Fleet fleet = new Fleet(20, 5, 1, Phases.ofSeconds(0, 0.5)); // long enough for one change
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        ExecutorService threads = Executors.newCachedThreadPool();
        try (RegistryCluster node = new RegistryCluster(1, directory, NodeJava.forTests(), DoorsCommand.SETTINGS)) {
            node.withHttp().start();
            Servers servers = Servers.of(node, loops.next());
            EurekaLoad eureka = new EurekaLoad(fleet, servers, threads);
            eureka.populate();
            assertThat(eureka.measure(true).failures()).isEmpty();

            Figures consul = new ConsulLoad(fleet, servers).measure(threads);
            assertThat(consul.failures()).isEmpty();
            assertThat(consul.alone().toString()).containsPattern("changes told +5.00");
        } finally {
            threads.shutdownNow();
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
        }
    }
}
