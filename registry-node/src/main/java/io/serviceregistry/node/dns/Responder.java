package io.serviceregistry.node.dns;

import io.serviceregistry.node.auth.OverBudgetException;
import io.serviceregistry.node.config.DnsConfig;
import io.serviceregistry.node.dns.Lookup.Finding;
import io.serviceregistry.node.door.CallObserver;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.service.DeniedException;
import io.serviceregistry.node.time.Clock;
import java.net.InetAddress;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Produces the response to each DNS query and records its metrics. Confined to the DNS thread, where its futures complete. */
final class Responder implements MessageHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Responder.class);
    private static final String INTERNAL = "INTERNAL";

    private final DnsConfig config;
    private final Zone zone;
    private final Lookup lookup;
    private final Upstream upstream;
    private final HostResolver hosts;
    private final CallObserver calls;
    private final Clock clock;
    private final Reply.Buffers buffers = new Reply.Buffers();
    private final Map<RecordType, CallObserver.Operation> operations = new EnumMap<>(RecordType.class);

    Responder(DnsConfig config, Zone zone, Lookup lookup, Upstream upstream, CallObserver calls, Clock clock) {
        this.config = config;
        this.zone = zone;
        this.lookup = lookup;
        this.upstream = upstream;
        this.hosts = new HostResolver(zone, lookup, upstream);
        this.calls = calls;
        this.clock = clock;
    }

    @Override
    public Optional<CompletableFuture<byte[]>> answer(byte[] message, InetAddress sender, boolean datagram) {
        Optional<Question> question = Question.read(message);
        if (question.isEmpty()) {
            dropped();
        }
        return question.map(asked -> new Exchange(asked, sender, datagram).answer());
    }

    @Override
    public void dropped() {
        operation(RecordType.OTHER).closed("DROPPED");
    }

    private CallObserver.Operation operation(RecordType type) {
        return operations.computeIfAbsent(type, first -> calls.operation("dns", first.name()));
    }

    private final class Exchange {
        private final Question question;
        private final InetAddress sender;
        private final boolean datagram;
        private final boolean mayRecurse;
        private final long beganNanos = clock.monotonicNanos();

        Exchange(Question question, InetAddress sender, boolean datagram) {
            this.question = question;
            this.sender = sender;
            this.datagram = datagram;
            this.mayRecurse = config.recursion().forwardsFor(sender);
        }

        CompletableFuture<byte[]> answer() {
            if (question.verdict() != ResponseCode.NOERROR) {
                return CompletableFuture.completedFuture(refuse(question.verdict()));
            }
            return zone.findDomain(question.name())
                    .map(domain -> lookup.find(sender, domain.subjectOf(question.name()))
                            .thenCompose(finding -> resolveHosts(domain, finding))
                            .exceptionally(this::fail))
                    .orElseGet(this::forward);
        }

        private CompletableFuture<byte[]> forward() {
            if (!mayRecurse || !question.desiresRecursion()) {
                return CompletableFuture.completedFuture(refuse(ResponseCode.REFUSED));
            }
            return upstream.exchange(question)
                    .thenApply(response -> response.map(this::relay).orElseGet(() -> refuse(ResponseCode.SERVFAIL)))
                    .exceptionally(this::fail);
        }

        private byte[] relay(byte[] response) {
            Reply reply = begin();
            if (!reply.canRelay(response)) {
                return finish(reply, ResponseCode.NOERROR, "TRUNCATED");
            }
            count("FORWARDED");
            return response;
        }

        private CompletableFuture<byte[]> resolveHosts(Domain domain, Finding finding) {
            return hosts.resolve(sender, question.type(), finding.records())
                    .thenApply(resolved -> resolved.map(chains -> tell(domain, finding, chains))
                            .orElseGet(() -> refuse(ResponseCode.SERVFAIL)));
        }

        private byte[] tell(Domain domain, Finding finding, Map<Host, List<HostRecord>> chains) {
            if (!finding.code().isAuthoritative()) {
                return refuse(finding.code());
            }
            Reply reply = begin();
            zone.fill(reply, question, domain, finding, chains);
            return finish(reply, finding.code(), outcome(finding, reply));
        }

        private byte[] fail(Throwable thrown) {
            Throwable cause = Failures.cause(thrown);
            if (cause instanceof DeniedException || cause instanceof OverBudgetException) {
                return refuse(ResponseCode.REFUSED);
            }
            if (cause instanceof RejectedExecutionException
                    || !Failures.name(Failures.describe(cause).reason()).equals(INTERNAL)) {
                return refuse(ResponseCode.SERVFAIL);
            }
            LOG.error("Unexpected error in a DNS query", cause);
            return finish(begin(), ResponseCode.SERVFAIL, INTERNAL);
        }

        private byte[] refuse(ResponseCode code) {
            return finish(begin(), code, code.name());
        }

        private Reply begin() {
            return new Reply(question, datagram, config, buffers);
        }

        private byte[] finish(Reply reply, ResponseCode code, String outcome) {
            count(outcome);
            return reply.finish(code, mayRecurse);
        }

        private void count(String outcome) {
            operation(question.type()).answered(outcome, clock.monotonicNanos() - beganNanos);
        }
    }

    private static String outcome(Finding finding, Reply reply) {
        if (finding.code() != ResponseCode.NOERROR) {
            return finding.code().name();
        }
        if (finding.stale()) {
            return "STALE";
        }
        return reply.isTruncated() ? "TRUNCATED" : CallObserver.OK;
    }
}
