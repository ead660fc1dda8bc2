package io.serviceregistry.bench.benchmark.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX) // CPU usage is read from /proc.
@LongForm
class FleetLoadsClusterTest {
    @Test
    void nodeAcceptsAllRequestsAndNotifiesEveryLongPoll(@TempDir Path directory) throws Exception {
        SimulatedFleetSettings fleet =
                new SimulatedFleetSettings(20, 5, 1, LoadPhases.ofSeconds(0, 0.5)); // long enough for one change
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

        try (RegistryCluster node =
                new RegistryCluster(1, directory, NodeJvmCommand.forTests(), CompatBenchmarkCommand.SETTINGS)) {
            node.withHttp().start();
            BenchmarkedHttpServers servers = BenchmarkedHttpServers.of(node, loops.next());
            EurekaFleetLoad eureka = new EurekaFleetLoad(fleet, servers);
            eureka.populate();
            assertThat(eureka.measure(true).failures()).isEmpty();

            SimulatedFleetResults consul = new ConsulFleetLoad(fleet, servers).measure();
            assertThat(consul.failures()).isEmpty();
            assertThat(consul.table().toString()).containsPattern("changes told +5.00");
        } finally {

            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
        }
    }
}
