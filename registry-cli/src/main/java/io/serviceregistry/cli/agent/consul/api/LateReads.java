package io.serviceregistry.cli.agent.consul.api;

import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamExchange;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Completes the reads whose callers have got a fallback because the registry was slow. Only the registry's response tells the agent of new
 * instances, a drain or a revoked token. If such reads were cancelled, the fallback would never change while the registry stays slow.
 * Confined to the event loop.
 */
final class LateReads {
    /** Maximum number of reads without a caller. Each holds a connection to the registry. */
    private static final int MAX_READS = 32;

    private final Set<LastResponseCache.Key> running = new HashSet<>();
    private final BooleanSupplier reachable;

    /** {@code reachable} returns false during an outage, in which the retries of these reads would only add load. */
    LateReads(BooleanSupplier reachable) {
        this.reachable = reachable;
    }

    /** Takes over a read and its request, unless an equal one is still running. Returns false if the caller must cancel them. */
    boolean tryContinue(OutageTolerantRead read, UpstreamExchange exchange) {
        if (!reachable.getAsBoolean() || running.size() >= MAX_READS || !running.add(read.key())) {
            return false;
        }
        read.redirectTo(new DiscardingCaller(() -> {
            exchange.cancel();
            read.onEnd();
            running.remove(read.key());
        }));
        return true;
    }

    private record DiscardingCaller(Runnable onEnd) implements ReadCaller {
        @Override
        public void onHead(HttpResponse head) {}

        @Override
        public void onContent(HttpContent content) {
            if (content instanceof LastHttpContent) {
                onEnd.run();
            }
        }

        @Override
        public void onFailure(ConsulReply error) {
            onEnd.run();
        }

        @Override
        public void respond(BufferedResponse response) {
            onEnd.run();
        }
    }
}
