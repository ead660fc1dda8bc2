package io.serviceregistry.node.dns;

import io.serviceregistry.node.config.DnsConfig;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes a DNS response (RFC 1035, 4.1). A record that does not fit is omitted together with its additional record. Over UDP the response
 * then has the TC flag. Over TCP it is a subset without that flag, which resolvers would treat as a failure. Records must be added in the
 * order of their sections.
 */
final class Reply {
    /** Maximum size of a DNS message in bytes, limited by the 16-bit length prefix over TCP. */
    static final int MAX_BYTES = 0xFFFF;

    /** Size in bytes of the smallest record: an A record with a compressed name. */
    private static final int LEAST_RECORD_BYTES = 16;

    /** Upper bound on the number of records in a DNS message. */
    static final int MAX_RECORDS = MAX_BYTES / LEAST_RECORD_BYTES + 1;

    static final int TRUNCATED = 0x0200;

    private static final int OPT_BYTES = 11;
    private static final int MAX_POINTER = 0x3FFF;
    private static final int AUTHORITATIVE = 0x0400;
    private static final int RECURSION_AVAILABLE = 0x0080;

    /** The header bits that are copied from the query: the opcode, "recursion desired" and "checking disabled". */
    private static final int ECHOED = Question.OPCODE | 0x0110;

    private static final short PRIORITY = 1;

    /** The refresh, retry and expire times of the SOA record. They are mandatory, although no secondary server reads them. */
    private static final List<Integer> SOA_SECONDS = List.of(3_600, 600, 86_400);

    /** Buffers that are reused for consecutive responses. Each has spare capacity for the record that exceeds the size limit. */
    record Buffers(ByteBuffer message, ByteBuffer additional) {
        Buffers() {
            this(ByteBuffer.allocate(2 * MAX_BYTES), ByteBuffer.allocate(MAX_BYTES));
        }
    }

    private final Question question;
    private final DnsConfig config;
    private final boolean datagram;
    private final int room;
    private final ByteBuffer out;
    private final ByteBuffer additional;
    private int answers;
    private int authorities;
    private int additionals;
    private boolean truncated;

    /** Offset of the owner name of the next host record: the queried name, or the target of the last CNAME. */
    private int owner = Question.HEADER_BYTES;

    Reply(Question question, boolean datagram, DnsConfig config, Buffers buffers) {
        this.question = question;
        this.config = config;
        this.datagram = datagram;
        int limit = datagram ? Math.min(question.udpBytes(), config.maxUdpBytes()) : MAX_BYTES;
        this.room = limit - (question.hasEdns() ? OPT_BYTES : 0);
        this.out = buffers.message().clear().position(Question.HEADER_BYTES).put(question.echo());
        this.additional = buffers.additional().clear();
    }

    /** Returns a number of records that is certain to exceed the size limit of this response. */
    int tooMany() {
        return room / LEAST_RECORD_BYTES + 1;
    }

    boolean isTruncated() {
        return truncated;
    }

    boolean isEmpty() {
        return answers == 0 && !truncated;
    }

    /** Returns true if an upstream response fits the client's size limit. Otherwise marks this response as truncated. */
    boolean canRelay(byte[] response) {
        truncated = response.length > room + (question.hasEdns() ? OPT_BYTES : 0);
        return !truncated;
    }

    /** Adds the next record of a CNAME chain to the answer section. */
    void host(HostRecord record) {
        Host host = record.host();
        answers += add(owner, host.type(), record.ttlSeconds(), () -> {
            if (!host.isAddress()) {
                owner = out.position();
            }
            host.writeTo(out);
        });
    }

    /** Adds the CNAME chain of a host name to the additional section, if all of it fits. */
    void additional(Host start, List<HostRecord> chain) {
        int before = additional.position();
        Name name = Name.of(start.text());
        for (HostRecord record : chain) {
            Host host = record.host();
            if (out.position() + additional.position() + 2 * Name.MAX_BYTES + LEAST_RECORD_BYTES > MAX_BYTES) {
                additional.position(before);
                return;
            }
            name.writeTo(additional);
            body(additional, host.type(), record.ttlSeconds(), () -> host.writeTo(additional));
            name = host.isAddress() ? name : Name.of(host.text());
        }
        if (out.position() + additional.position() > room) {
            additional.position(before);
        } else {
            additionals += chain.size();
        }
    }

    void target(Target target, Domain domain) {
        answers += add(Question.HEADER_BYTES, RecordType.SRV, ttlSeconds(), () -> {
            out.putShort(PRIORITY).putShort((short) target.weight()).putShort((short) target.port());
            nameWithAddress(target.host(), domain);
        });
    }

    void nameServer(Host server, Domain domain) {
        answers += add(Question.HEADER_BYTES, RecordType.NS, ttlSeconds(), () -> nameWithAddress(server, domain));
    }

    /** Adds the SOA record: as the answer if it was queried, or else to the authority section for negative caching (RFC 2308). */
    void startOfAuthority(Host server, Domain domain, long logIndex) {
        int apex =
                Question.HEADER_BYTES + question.name().bytes() - domain.apex().bytes();
        int added = add(apex, RecordType.SOA, ttlSeconds(), () -> {
            domain.nameOf(server).writeTo(out);
            domain.apex().child("hostmaster").writeTo(out);
            out.putInt((int) logIndex);
            SOA_SECONDS.forEach(out::putInt);
            out.putInt(ttlSeconds());
        });
        if (apex == Question.HEADER_BYTES && (question.type() == RecordType.SOA || question.type() == RecordType.ANY)) {
            answers += added;
        } else {
            authorities += added;
        }
    }

    byte[] finish(ResponseCode code, boolean recursionAvailable) {
        out.put(additional.flip());
        if (question.hasEdns()) {
            out.put((byte) 0).putShort(RecordType.OPT.number()).putShort((short) config.maxUdpBytes());
            out.putInt((code.number() >> 4) << 24).putShort((short) 0); // extended RCODE, version 0, no options
            additionals++;
        }
        int flags = Question.RESPONSE
                | (question.flags() & ECHOED)
                | (code.isAuthoritative() ? AUTHORITATIVE : 0)
                | (truncated && datagram ? TRUNCATED : 0)
                | (recursionAvailable ? RECURSION_AVAILABLE : 0)
                | (code.number() & 0xF);
        out.flip().putShort(question.id()).putShort((short) flags);
        out.putShort((short) (question.echo().hasRemaining() ? 1 : 0));
        out.putShort((short) answers).putShort((short) authorities).putShort((short) additionals);
        return Arrays.copyOf(out.array(), out.limit());
    }

    /** Writes the name of a host uncompressed (RFC 2782), and adds its address each time: HAProxy consumes one per SRV record. */
    private void nameWithAddress(Host host, Domain domain) {
        int offset = out.position();
        Name name = domain.nameOf(host);
        name.writeTo(out);
        if (host.isAddress()) {
            if (offset <= MAX_POINTER) {
                pointer(additional, offset);
            } else {
                name.writeTo(additional);
            }
            body(additional, host.type(), ttlSeconds(), () -> host.writeTo(additional));
        }
    }

    /** Adds a record whose owner name is at the given offset. Returns 1 if it fits, or else 0. */
    private int add(int ownerOffset, RecordType type, int ttl, Runnable data) {
        if (truncated) {
            return 0;
        }
        int before = out.position();
        int additionalBefore = additional.position();
        pointer(out, ownerOffset);
        body(out, type, ttl, data);
        if (out.position() + additional.position() > room) {
            out.position(before);
            additional.position(additionalBefore);
            truncated = true;
            return 0;
        }
        additionals += additional.position() > additionalBefore ? 1 : 0;
        return 1;
    }

    private static void body(ByteBuffer to, RecordType type, int ttl, Runnable data) {
        to.putShort(type.number()).putShort(Question.INTERNET).putInt(ttl).putShort((short) 0);
        int begin = to.position();
        data.run();
        to.putShort(begin - Short.BYTES, (short) (to.position() - begin));
    }

    private static void pointer(ByteBuffer to, int offset) {
        to.putShort((short) ((Name.POINTER << 8) | offset));
    }

    private int ttlSeconds() {
        return (int) config.ttl().toSeconds();
    }
}
