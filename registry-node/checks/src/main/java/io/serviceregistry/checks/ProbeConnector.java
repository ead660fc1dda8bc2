package io.serviceregistry.checks;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Opens the connection of a probe to an address that the filter allows, and closes it when the probe completes. */
final class ProbeConnector {
    /** The protocol exchange of a probe on an open connection. Called on the connection's event loop. */
    interface Protocol {
        void start(Channel channel, ProbeFuture result);
    }

    private static final int MAX_ADDRESSES = 8; // per host name, tried in order
    /**
     * Connect timeout after which the next address is tried and this one is requeued. A sole remaining address gets the rest of the probe
     * timeout.
     */
    private static final int CONNECT_ATTEMPT_MILLIS = 400;

    private final EventLoopGroup loops;
    private final ProbeHostResolver resolver;
    private final AddressFilter rule;

    ProbeConnector(EventLoopGroup loops, ProbeHostResolver resolver, AddressFilter rule) {
        this.loops = loops;
        this.resolver = resolver;
        this.rule = rule;
    }

    HealthProber prober(ProbeTarget target, Protocol protocol) {
        ProbeHostResolver.Host host = resolver.host(target.host());
        AtomicBoolean alive = new AtomicBoolean();
        return () -> {
            ProbeFuture probe = new ProbeFuture();
            var unused = probe.whenComplete((result, failure) -> {
                // A timeout cancels the probe. Any other failure means that it was skipped.
                if (result != null || probe.isCancelled()) {
                    alive.set(Optional.ofNullable(result)
                            .or(probe::findResultOnTimeout)
                            .filter(found -> found.health() != ProbeStatus.CRITICAL)
                            .isPresent());
                }
            });
            return dial(host, alive.get(), new Attempt(loops.next(), target, protocol, probe, false));
        };
    }

    /** Returns a connector for the redirects of one health check. */
    RedirectConnector redirects() {
        return new RedirectConnector();
    }

    /** Connects to the targets of redirects, applying the same address filter as to the first target. */
    final class RedirectConnector {
        /** The redirect hosts by name. Each caches its last addresses in case of a DNS outage. */
        private final Map<String, ProbeHostResolver.Host> hosts = new ConcurrentHashMap<>();

        void follow(ProbeTarget target, Protocol protocol, ProbeFuture result) {
            if (hosts.size() > HttpRedirectHop.MAX_REDIRECTS) {
                hosts.clear();
            }
            Attempt attempt = new Attempt(loops.next(), target, protocol, result, true);
            attempt.step(() -> {
                var unused = dial(hosts.computeIfAbsent(target.host(), resolver::host), true, attempt);
            });
        }
    }

    /** Uses the addresses of a possibly deleted name only if the previous probe succeeded: another service may get those of a dead one. */
    private CompletableFuture<ProbeResult> dial(ProbeHostResolver.Host host, boolean wasAlive, Attempt attempt) {
        var unused = host.addresses()
                .thenApply(addresses -> wasAlive || !host.isPossiblyDeleted() ? addresses : List.<InetAddress>of())
                .thenAcceptAsync(addresses -> attempt.step(() -> connect(attempt, addresses)), attempt.loop());
        return attempt.result();
    }

    private void connect(Attempt attempt, List<InetAddress> addresses) {
        Queue<InetSocketAddress> allowed = new ArrayDeque<>();
        String failureOutput = attempt.redirected()
                ? "redirected to an unknown host"
                : "unknown host " + attempt.target().host();
        for (InetAddress address : addresses) {
            var socket = new InetSocketAddress(address, attempt.target().port());
            Optional<String> rejection = rule.findRejection(socket)
                    .or(() -> attempt.target().filter().findRejection(socket));
            if (rejection.isPresent()) {
                failureOutput = (attempt.redirected() ? "redirect " : "") + rejection.get();
            } else if (allowed.size() < MAX_ADDRESSES) {
                allowed.add(socket);
            }
        }
        attempt.connect(allowed, failureOutput);
    }

    /**
     * One connection attempt. Runs entirely on the connection's event loop, so that the protocol handlers are installed before any read.
     *
     * @param redirected true if the service chose the target, which the output must then not quote
     */
    private record Attempt(
            EventLoop loop, ProbeTarget target, Protocol protocol, ProbeFuture result, boolean redirected) {
        @SuppressWarnings("FutureReturnValueIgnored") // closing need not be awaited
        void connect(Queue<InetSocketAddress> addresses, String failureOutput) {
            if (addresses.isEmpty()) {
                result.complete(ProbeResult.critical(failureOutput));
                return;
            }
            InetSocketAddress address = addresses.remove();
            Channel channel = open();
            ChannelFuture connecting = new Bootstrap()
                    .group(loop)
                    .channelFactory((ChannelFactory<Channel>) () -> channel)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, addresses.isEmpty() ? 0 : CONNECT_ATTEMPT_MILLIS)
                    .handler(new ChannelInboundHandlerAdapter() {
                        @Override
                        public void channelActive(ChannelHandlerContext context) {
                            step(() -> protocol.start(channel, result));
                        }

                        @Override
                        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
                            if (equals(context.pipeline().last())) {
                                result.complete(ProbeResult.critical(ProbeErrorFormatter.of(failure)));
                            } else {
                                context.fireExceptionCaught(failure); // the protocol may already have a result
                            }
                        }
                    })
                    .connect(address);
            result.whenComplete((found, failure) -> channel.close());
            connecting.addListener(done -> {
                if (done.cause() instanceof ConnectTimeoutException) {
                    addresses.add(address);
                }
                if (!done.isSuccess()) {
                    if (addresses.isEmpty()) {
                        result.setError(done.cause());
                    }
                    String name = redirected ? "the target of a redirect" : target.authority();
                    step(() -> connect(
                            addresses, "cannot connect to " + name + ": " + ProbeErrorFormatter.of(done.cause())));
                }
            });
        }

        void step(Runnable step) {
            try {
                if (!result.isDone()) {
                    step.run();
                }
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        }

        private static Channel open() {
            try {
                return new NioSocketChannel();
            } catch (ChannelException e) {
                throw new RejectedExecutionException("failed to open a socket", e);
            }
        }
    }
}
