package io.serviceregistry.bench.benchmark.compare;

import io.grpc.Channel;
import io.serviceregistry.bench.cluster.ClusterCertificates;
import io.serviceregistry.bench.etcd.KVGrpc;
import io.serviceregistry.bench.etcd.LeaseGrantRequest;
import io.serviceregistry.bench.etcd.LeaseGrpc;
import io.serviceregistry.bench.etcd.MaintenanceGrpc;
import io.serviceregistry.bench.etcd.StatusRequest;
import io.serviceregistry.bench.etcd.StatusResponse;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.internal.port.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A cluster of three etcd members with default settings, each a process on 127.0.0.1, with all data below one directory. */
public final class EtcdCluster extends BenchmarkedGrpcCluster {
    /** The etcd on the PATH, or else the one of Debian's {@code etcd-server} package. It may not exist. */
    public static final Path DEFAULT_PROGRAM = InstalledPrograms.locate("etcd");

    private record Member(String id, int clientPort, int peerPort) {
        String peerUrl() {
            return "http://127.0.0.1:" + peerPort;
        }
    }

    private final List<String> program;
    private final List<Member> members = new ArrayList<>();
    private ClientCredentials credentials = ClientCredentials.NONE;
    private long writerLeaseId;

    EtcdCluster(Path directory, Path program) {
        this(directory, List.of(program.toString()));
    }

    /** Allocates the ports without starting the members. {@code program} is the command of a member, without etcd's flags. */
    public EtcdCluster(Path directory, List<String> program) {
        super(directory);
        this.program = program;
        List<Integer> ports = FreePorts.find(6);
        for (int i = 0; i < 3; i++) {
            members.add(new Member("e" + (i + 1), ports.get(2 * i), ports.get(2 * i + 1)));
        }
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public List<String> ids() {
        return members.stream().map(Member::id).toList();
    }

    @Override
    public List<String> addresses() {
        return members.stream()
                .map(member -> "127.0.0.1:" + member.clientPort())
                .toList();
    }

    @Override
    public void enableTls() {
        ClusterCertificates certificates = new ClusterCertificates(directory());
        ids().forEach(id -> certificates.add("etcd", id, "127.0.0.1"));
        credentials = new ClientCredentials(Optional.of(certificates.clientTrustFile()), "");
    }

    @Override
    public ClientCredentials credentials() {
        return credentials;
    }

    @Override
    List<String> command(String id) {
        Member member = members.get(ids().indexOf(id));
        boolean tls = credentials.roots().isPresent();
        String clientUrl = (tls ? "https" : "http") + "://127.0.0.1:" + member.clientPort();
        String cluster =
                members.stream().map(each -> each.id() + '=' + each.peerUrl()).collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(
                "--name=" + id,
                "--data-dir=" + directory().resolve(id),
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--listen-peer-urls=" + member.peerUrl(),
                "--initial-advertise-peer-urls=" + member.peerUrl(),
                "--initial-cluster=" + cluster,
                "--initial-cluster-token=bench",
                "--logger=zap",
                "--log-level=warn"));
        if (tls) {
            command.addAll(List.of("--cert-file=" + id + ".pem", "--key-file=" + id + ".key"));
        }
        return command;
    }

    @Override
    public LoadTarget target(long seed) {
        return new EtcdLoadTarget(
                new GrpcChannels(addresses(), credentials, CONNECTIONS_PER_NODE), TTL.toSeconds(), seed);
    }

    @Override
    void read(Channel channel, Duration deadline) {
        var unused = KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(deadline)
                .range(EtcdLoadTarget.instancesOf("none").build());
    }

    @Override
    boolean isLeader(Channel channel, Duration deadline) {
        StatusResponse status = MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(deadline)
                .status(StatusRequest.getDefaultInstance());
        return status.getLeader() == status.getHeader().getMemberId();
    }

    /** Writes a key with a single request. The lease is granted only once, on the first write, which favours etcd. */
    @Override
    void write(Channel channel, long number, Duration deadline) {
        if (writerLeaseId == 0) {
            var grant = LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build();
            writerLeaseId = LeaseGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(deadline)
                    .leaseGrant(grant)
                    .getID();
        }
        InstanceNameGenerator.Name name = new InstanceNameGenerator.Name("outage", "i-" + number % 1000, number);
        var unused = KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(deadline)
                .put(EtcdLoadTarget.put(name, writerLeaseId));
    }
}
