package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.raft.transport.MemberResolverProvider;
import io.serviceregistry.node.raft.transport.RaftIdentityGuard;
import io.serviceregistry.node.raft.transport.RaftSslContext;
import io.serviceregistry.node.raft.workaround.election.PreVoteEnforcer;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.util.TimeDuration;

/**
 * The Ratis RPC type that installs the transport workarounds: leaders replicate with a {@link EagerCommitAppender}, and members are
 * addressed by id. Ratis instantiates this class by name.
 */
public final class PatchedRatisRpcType implements RpcType {
    private static final String NAMES = "service-registry.member-names";
    private static final String CLOCK = "service-registry.clock";
    private static final String FENCED = "service-registry.fenced";
    private static final String IDENTITY = "service-registry.identity";
    private static final String TLS = "service-registry.tls";

    /** Returns the parameters that Ratis passes on to the transport factory. */
    public static Parameters parameters(
            MemberResolverProvider names,
            NodeTls tls,
            Clock clock,
            BooleanSupplier isFenced,
            RaftIdentityGuard identity) {
        Parameters parameters = new Parameters();
        parameters.put(NAMES, names, MemberResolverProvider.class);
        parameters.put(CLOCK, clock, Clock.class);
        parameters.put(TLS, tls, NodeTls.class);
        parameters.put(FENCED, isFenced, BooleanSupplier.class);
        parameters.put(IDENTITY, identity, RaftIdentityGuard.class);
        return parameters;
    }

    @Override
    public String name() {
        return PatchedRatisRpcType.class.getName();
    }

    @Override
    public GrpcFactory newFactory(Parameters parameters) {
        return new Factory(parameters);
    }

    private static final class Factory extends GrpcFactory {
        private final MemberResolverProvider names;
        private final Clock clock;
        private final NodeTls tls;
        private final BooleanSupplier isFenced;
        private final RaftIdentityGuard identity;
        private final GrpcServices.Customizer customizer;

        Factory(Parameters parameters) {
            super(parameters);
            this.names = parameters.get(NAMES, MemberResolverProvider.class);
            this.clock = parameters.get(CLOCK, Clock.class);
            this.tls = parameters.get(TLS, NodeTls.class);
            this.isFenced = parameters.get(FENCED, BooleanSupplier.class);
            this.identity = parameters.get(IDENTITY, RaftIdentityGuard.class);
            this.customizer = GrpcConfigKeys.Server.servicesCustomizer(parameters);
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            SslContext toNodes = tls.mode().dialsTls() ? RaftSslContext.forClientSide(tls) : null;
            return new MemberIdTransport(
                    GrpcServicesImpl.newBuilder()
                            .setServer(server)
                            .setCustomizer(customizer)
                            .setServerSslContextForClient(toNodes)
                            .build(),
                    names,
                    toNodes,
                    new PreVoteEnforcer(server),
                    isFenced,
                    identity,
                    clock,
                    duration(Rpc.requestTimeout(server.getProperties())),
                    duration(Rpc.timeoutMax(server.getProperties())));
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            return new EagerCommitAppender(server, state, follower, clock);
        }

        private static Duration duration(TimeDuration duration) {
            return Duration.ofMillis(duration.toLong(TimeUnit.MILLISECONDS));
        }
    }
}
