package io.serviceregistry.node.dns;

import io.serviceregistry.node.config.DnsConfig;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Responds to every query with SERVFAIL, so that resolvers try another node at once. */
final class NotReadyHandler implements MessageHandler {
    private final DnsConfig config;
    private final Reply.Buffers buffers = new Reply.Buffers();

    NotReadyHandler(DnsConfig config) {
        this.config = config;
    }

    @Override
    public Optional<CompletableFuture<byte[]>> answer(byte[] message, InetAddress sender, boolean datagram) {
        return Question.read(message).map(question -> {
            ResponseCode code = question.verdict() == ResponseCode.NOERROR ? ResponseCode.SERVFAIL : question.verdict();
            return CompletableFuture.completedFuture(
                    new Reply(question, datagram, config, buffers).finish(code, false));
        });
    }
}
